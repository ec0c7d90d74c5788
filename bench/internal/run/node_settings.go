package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/goccy/go-yaml"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/server"
)

// nodeSettings collects what nodes report about their configuration, and the warnings that follow from it.
type nodeSettings struct {
	groups   []result.NodeSettings
	warnings []result.Finding
}

// readSettings asks the nodes for their settings, if they are raftmark nodes.
func (r *Run) readSettings(ctx context.Context) {
	if p, ok := r.Sys.(*processes); ok {
		r.started = p.Cluster.Statuses(ctx)
	}
}

// add records a node. Nodes with equal values form a group.
func (all *nodeSettings) add(s *server.Status) {
	own := result.NodeSettings{Config: configValues(s.Config), Runtime: runtimeValues(s.Runtime)}
	i := slices.IndexFunc(all.groups, func(g result.NodeSettings) bool {
		return maps.Equal(g.Config, own.Config) && maps.Equal(g.Runtime, own.Runtime)
	})
	if i < 0 {
		i, all.groups = len(all.groups), append(all.groups, own)
	}
	if g := &all.groups[i]; !slices.Contains(g.Nodes, uint64(s.Node)) {
		g.Nodes = append(g.Nodes, uint64(s.Node))
	}
	if s.Runtime == nil || s.Runtime.UDP == nil {
		return
	}
	udp := s.Runtime.UDP
	if min(udp.ReceiveBufferBytes, udp.SendBufferBytes) < udp.WantedBytes {
		all.warn(finding.UDPBuffersCapped, finding.Values{
			"receive_bytes": udp.ReceiveBufferBytes, "send_bytes": udp.SendBufferBytes, "wanted_bytes": udp.WantedBytes,
		})
	}
	if !udp.GSO || !udp.GRO {
		all.warn(finding.UDPOffloadMissing, finding.Values{"gso": onOff(udp.GSO), "gro": onOff(udp.GRO)})
	}
}

// warn adds a warning, unless another node has caused the same one.
func (all *nodeSettings) warn(code result.FindingCode, values finding.Values) {
	f := result.NewFinding(code, 0, values)
	same := func(w result.Finding) bool { return w.Code == code && maps.Equal(w.Values, f.Values) }
	if !slices.ContainsFunc(all.warnings, same) {
		all.warnings = append(all.warnings, f)
	}
}

// configValues returns the settings by their dotted keys. It omits those that identify a node or a run.
func configValues(c server.Config) map[string]string {
	var plain map[string]any
	text, err := yaml.Marshal(c)
	if err = cmp.Or(err, yaml.Unmarshal(text, &plain)); err != nil {
		return map[string]string{"error": err.Error()}
	}
	for _, key := range []string{
		"cluster", "node", "data_dir", "peers", "join", "peer_listen", "client_listen", "admin_listen", "tls_dir", "seed",
		"disk_faults", "link_faults",
	} {
		delete(plain, key)
	}
	values := map[string]string{}
	for key, value := range plain {
		section, ok := value.(map[string]any)
		if !ok {
			values[key] = fmt.Sprint(value)
		}
		for name, value := range section {
			values[key+"."+name] = fmt.Sprint(value)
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
		"go_version": s.GoVersion, "cpus": strconv.Itoa(s.CPUs),
		"GOMAXPROCS": strconv.Itoa(s.GOMAXPROCS), "GOMAXPROCS_max": strconv.Itoa(s.GOMAXPROCSMax),
		"GOGC": orOff(int64(s.GOGC)), "GOMEMLIMIT": orOff(s.GOMEMLIMIT), "GODEBUG": cmp.Or(s.GODEBUG, "unset"),
	}
	if udp := s.UDP; udp != nil {
		values["udp.receive_buffer_bytes"] = strconv.Itoa(udp.ReceiveBufferBytes)
		values["udp.send_buffer_bytes"] = strconv.Itoa(udp.SendBufferBytes)
		values["udp.gso"], values["udp.gro"] = onOff(udp.GSO), onOff(udp.GRO)
	}
	return values
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}
