package layout

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// ofSystems calls the text callback for each system in a result and joins the distinct strings that it returns. If the
// strings differ between systems, each is prefixed with the name of its system.
func ofSystems(s *model.Study, text func(result.System) string) string {
	all := s.Manifest.Systems
	several := slices.ContainsFunc(all, func(o result.System) bool { return o.Name != all[0].Name }) &&
		slices.ContainsFunc(all, func(o result.System) bool { return text(o) != text(all[0]) })
	var texts []string
	for _, system := range all {
		if t := text(system); t != "" && several {
			texts = append(texts, system.Name+": "+t)
		} else if t != "" {
			texts = append(texts, t)
		}
	}

	if several {
		return strings.Join(format.Distinct(texts...), "; ")
	}
	return strings.Join(format.Distinct(texts...), "; or ")
}

// systemFacts returns the setup details that apply only to external systems, which are defined by system files.
func systemFacts(s *model.Study) []page.Fact {
	return []page.Fact{
		{
			Name: "Routing",
			Value: ofSystems(s, func(o result.System) string {
				return cmp.Or(map[string]string{
					"leader":   "to the leader",
					"follower": "to the followers in turn",
					"all":      "to all nodes in turn",
					"any":      "to any node that served, which may be a follower",
					"pinned":   "to every node, without failover",
					"endpoint": "to one endpoint, which may use a follower",
				}[o.Routing], o.Routing)
			}),
		},
		{
			Name: "Client",
			Value: ofSystems(s, func(o result.System) string {
				return fmt.Sprintf("%s driver, which alone takes p50 %s, p99 %s and reaches %s ops/s", o.Driver,
					format.Duration(o.DriverP50Us), format.Duration(o.DriverP99Us), format.Grouped(int64(o.DriverMaxPerS)))
			}),
		},
		{
			Name: "Leader",
			Value: ofSystems(s, func(o result.System) string {
				if !o.LeaderUnknown || len(s.Kinds) == 0 {
					return ""
				}
				return "unknown, so each fault hit the next node in turn; only some trials are failovers"
			}),
		},
		{
			Name: "Variables",
			Value: ofSystems(s, func(o result.System) string {
				var parts []string
				for _, name := range slices.Sorted(maps.Keys(o.Vars)) {
					varies := slices.ContainsFunc(s.Manifest.Systems, func(other result.System) bool {
						return other.Name == o.Name && other.Vars[name] != o.Vars[name]
					})
					if !varies && o.Vars[name] != "" { // variables that vary already appear in the arm labels
						parts = append(parts, name+" "+o.Vars[name])
					}
				}
				if s.OfService() && len(parts) > 0 {
					return strings.Join(parts, ", ") + " (not applied to the running servers)"
				}
				return strings.Join(parts, ", ")
			}),
		},
	}
}

func systemCluster(s *model.Study) string {
	var programs []string
	for _, o := range s.Manifest.Systems {
		version := o.Version
		if version == "unknown" {
			version = "(version unknown)"
		}
		programs = append(programs, strings.TrimSpace(o.Title+" "+version))
	}
	nodes := s.Setting("nodes") + " nodes"
	if s.Setting("nodes") == "1" {
		nodes = "1 node"
	}
	return strings.Join(format.Distinct(programs...), " or ") + ", " + nodes
}

func systemDurability(s *model.Study) string {
	if len(s.Manifest.Systems) == 0 || s.OfService() {
		return ""
	}
	return "according to the system file: " + ofSystems(s, func(o result.System) string {
		return cmp.Or(o.Promise, "not stated")
	})
}

// systemLimits lists the threats to validity that apply to external systems.
func systemLimits(s *model.Study) []string {
	items := []string{"The benchmark sees the system only through its clients, so it cannot compare the nodes' logs. " +
		"The system file's leader query decides when a node has caught up.",
		"The calibration of the client covers " + ofSystems(s, func(o result.System) string { return o.DriverCovers }) + "."}
	if slices.Contains([]string{"leader", "follower", "all"}, s.Manifest.Systems[0].Routing) {
		items = append(items, "The routing selects the node for an operation's first attempt. If that node refuses, "+
			"fails or is silent, the client uses any node that serves.")
	}
	if s.Manifest.Systems[0].FUSE {
		items = append(items, "The data directories are on FUSE disks, because a fault needs them. This adds latency to "+
			"every write and fsync. A power loss discards the data that was not synced.")
	}
	return items
}

// systemRepeat describes how to repeat an experiment without the original system files.
func systemRepeat(s *model.Study) []page.Block {
	var files []string
	for _, o := range s.Manifest.Systems {
		files = append(files, o.File)
	}
	if len(files) == 0 || s.OfService() {
		return nil
	}
	return []page.Block{
		page.Paragraph("The result directory has the system files and the scenario with its variables. A system file " +
			"runs commands, so read it first. Then, in that directory:"),
		page.Code(shellescape.QuoteCommand([]string{
			"raftmark", "bench", result.ScenarioFile, "--system", strings.Join(format.Distinct(files...), ","),
		})),
	}
}
