package setup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Setup has the conditions of an arm. Leave one field empty in both setups to compare only the other.
type Setup struct {
	Host Host
	Arm  Arm
}

// Host has the conditions that the arms of a result share.
type Host struct {
	Environment result.Environment `json:"environment"`
	Storage     string             `json:"storage,omitempty"`
	Hosts       []result.Host      `json:"hosts,omitempty"`
	Service     []result.Server    `json:"service,omitempty"`
}

// HostOf returns the conditions that the arms of a result share.
func HostOf(m *result.Manifest) Host {
	return Host{Environment: m.Environment, Storage: m.Storage, Hosts: m.Hosts, Service: m.Service}
}

// Arm has the settings of an arm by name: the effective keys of its scenario, and what its result recorded.
type Arm map[string]string

// Names of settings that are not keys of a scenario.
const (
	Durability    = "durability"
	routing       = "routing"
	writtenValues = "the written values"
	suspectAfter  = "the client's wait for a silent leader"
	nextToIdle    = "next to idle clusters"
	faultPrefix   = "fault "
	varsPrefix    = "vars."
)

// ArmOf returns the settings of an arm.
func ArmOf(r *result.Result, arm *result.Arm) Arm {
	a := Arm(model.Settings(arm.Config))
	maps.DeleteFunc(a, func(key, _ string) bool {
		return model.RoleOf(key) == model.Bookkeeping || key == model.SampleKey // model.Method describes the latter
	})
	a.addFaults(arm)
	a[Durability] = string(arm.Durability)
	a[nextToIdle] = strconv.FormatBool(analysis.NextToIdleClusters(r))
	if a["load.filler"] != "constant" { // the values affect any system, link or file system that compresses
		a[writtenValues] = valuesText(r.Manifest.Values)
	}

	// Up to 0.6.0, the same keys gave each pair of nodes a link, even inside a region.
	hasLines := arm.Topology != nil && len(arm.Topology.Links) > 0
	if hasLines || (r.Manifest.Links > 0 && arm.Config["regions"] != nil && arm.Config["link"] != nil) {
		a["shared lines between regions"] = "true"
	}
	if r.Manifest.Links > 0 && variesDelay(arm.Config) {
		a["the emulation of jitter and reordering"] = fmt.Sprintf("of version %d", r.Manifest.Links)
	}

	// Some faults need FUSE disks or the network lab, which add latency to every operation.
	system := analysis.SystemOf(&r.Manifest, arm)
	a["FUSE disks"] = strconv.FormatBool(system.FUSE)
	a["network lab"] = strconv.FormatBool(system.Lab)
	a["unknown leader"] = strconv.FormatBool(system.LeaderUnknown)
	a["promised durability"] = system.Promise
	a["client driver"] = system.Driver
	a[routing] = system.Routing
	if len(arm.Faults) > 0 || len(arm.Courses) > 0 { // it affects only outages
		a[suspectAfter] = fmt.Sprintf("%d ms", suspectAfterMs(&r.Manifest, system))
	}
	for name, value := range system.Vars {
		a[varsPrefix+name] = value
	}
	return a
}

// variesDelay reports whether any link of a stored scenario has jitter or reordering. Every profile has jitter.
func variesDelay(config map[string]any) bool {
	pairs, _ := config["links"].([]any)
	return slices.ContainsFunc(append([]any{config["link"], config["client_link"]}, pairs...), func(link any) bool {
		keys, _ := link.(map[string]any)
		settings := model.Settings(keys)
		return cmp.Or(settings["jitter"], settings["reorder"], settings["profile"]) != ""
	})
}

// addFaults adds the settings of each fault, apart from the no-op control and the number of trials.
func (a Arm) addFaults(arm *result.Arm) {
	faults := 0
	plans, _ := arm.Config["faults"].([]any)
	for _, plan := range plans {
		config, _ := plan.(map[string]any)
		fault := model.Settings(config)
		if fault["kind"] == faultkind.NoOp {
			continue
		}

		faults++
		delete(fault, "trials")
		for key, value := range fault {
			a[fmt.Sprintf("%s%d %s", faultPrefix, faults, key)] = value
		}
	}
}

// suspectAfterMs returns [result.Manifest.SuspectAfterMs], or the value of the release that did not record it.
func suspectAfterMs(m *result.Manifest, system result.System) int64 {
	switch {
	case m.SuspectAfterMs > 0:
		return m.SuspectAfterMs
	case system.Driver != "":
		return 250
	case len(m.Service) > 0:
		return 1000
	default:
		return 100
	}
}

func valuesText(version int) string {
	if version == 0 {
		return "of 0.6.0 or earlier (they repeat, and so compress)"
	}
	return fmt.Sprintf("of version %d", version)
}
