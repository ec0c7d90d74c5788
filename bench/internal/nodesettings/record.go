package nodesettings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/server"
)

// Record collects what nodes report about their configuration, and the warnings that follow from it.
type Record struct {
	Groups   []result.NodeSettings
	Warnings []result.Finding
}

// Add records a raftmark node. Nodes with equal values form a group.
func (all *Record) Add(s *server.Status) { all.add(uint64(s.Node), configValues(s.Config), s.Runtime) }

// AddRuntime records a process without a raftmark node, as node 1.
func (all *Record) AddRuntime(s *server.RuntimeStatus) { all.add(1, map[string]string{}, s) }

func (all *Record) add(node uint64, config map[string]string, s *server.RuntimeStatus) {
	own := result.NodeSettings{Config: config, Runtime: runtimeValues(s)}
	i := slices.IndexFunc(all.Groups, func(g result.NodeSettings) bool {
		return maps.Equal(g.Config, own.Config) && maps.Equal(g.Runtime, own.Runtime)
	})

	all.Groups = slices.Clone(all.Groups) // a checkpoint may share the groups
	if i < 0 {
		i, all.Groups = len(all.Groups), append(all.Groups, own)
	}
	if g := &all.Groups[i]; !slices.Contains(g.Nodes, node) {
		g.Nodes = append(g.Nodes, node)
	}
	if s == nil || s.UDP == nil {
		return
	}

	udp := s.UDP
	if min(udp.ReceiveBufferBytes, udp.SendBufferBytes) < udp.WantedBytes {
		all.warn(finding.UDPBuffersCapped, finding.Values{
			"receive_bytes": udp.ReceiveBufferBytes,
			"send_bytes":    udp.SendBufferBytes,
			"wanted_bytes":  udp.WantedBytes,
		})
	}

	if !udp.GSO || !udp.GRO {
		all.warn(finding.UDPOffloadMissing, finding.Values{"gso": onOff(udp.GSO), "gro": onOff(udp.GRO)})
	}
}

// warn adds a warning, unless another node has caused the same one.
func (all *Record) warn(code result.FindingCode, values finding.Values) {
	f := result.NewFinding(code, 0, values)
	same := func(w result.Finding) bool { return w.Code == code && maps.Equal(w.Values, f.Values) }
	if !slices.ContainsFunc(all.Warnings, same) {
		all.Warnings = append(all.Warnings, f)
	}
}

// configValues returns the settings by their dotted keys. It omits those that identify a node or a run.
func configValues(c server.Config) map[string]string {
	var plain map[string]any
	text, err := yaml.Marshal(c)
	if err = cmp.Or(err, yaml.Unmarshal(text, &plain)); err != nil {
		return map[string]string{"error": err.Error()}
	}

	maps.DeleteFunc(plain, func(key string, _ any) bool { return scenariodoc.RoleOf("node."+key) == scenariodoc.Instance })

	values := map[string]string{}
	for key, value := range plain {
		section, ok := value.(map[string]any)
		if !ok {
			values[key] = fmt.Sprint(value)
		}
		for name, value := range section {
			if on, isSwitch := value.(bool); on || !isSwitch { // in a result, an absent switch is off
				values[key+"."+name] = fmt.Sprint(value)
			}
		}
	}

	return values
}

func runtimeValues(s *server.RuntimeStatus) map[string]string {
	if s == nil {
		return nil
	}

	orOff := func(n int64) string {
		if n < 0 {
			return "off"
		}
		return strconv.FormatInt(n, 10)
	}

	values := map[string]string{
		"go_version":     s.GoVersion,
		"cpus":           strconv.Itoa(s.CPUs),
		"GOMAXPROCS":     strconv.Itoa(s.GOMAXPROCS),
		"GOMAXPROCS_max": strconv.Itoa(s.GOMAXPROCSMax),
		"GOGC":           orOff(int64(s.GOGC)),
		"GOMEMLIMIT":     orOff(s.GOMEMLIMIT),
		"GODEBUG":        cmp.Or(s.GODEBUG, "unset"),
	}

	if udp := s.UDP; udp != nil {
		values["udp.receive_buffer_bytes"] = strconv.Itoa(udp.ReceiveBufferBytes)
		values["udp.send_buffer_bytes"] = strconv.Itoa(udp.SendBufferBytes)
		values["udp.gso"], values["udp.gro"] = onOff(udp.GSO), onOff(udp.GRO)
	}
	return values
}

// Offloads describes the offloads that a UDP socket uses.
func Offloads(udp *server.UDPStatus) string {
	return "GSO " + onOff(udp.GSO) + ", GRO " + onOff(udp.GRO)
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}
