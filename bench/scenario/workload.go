package scenario

import (
	"strings"

	"github.com/raftmark/raftmark/bench/scenario/preload"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/workloads"
)

// axisWorkload is the axis whose values are the presets of package workloads. workloadKeys are the keys that it sets.
const (
	axisWorkload = "load.workload"
	workloadKeys = "load.key_dist load.keys load.read_share load.payload load.preload load.incr_share load.cas_share " +
		"load.insert_share load.hot_share load.zipf_s load.hotspot_keys load.hotspot_ops load.sizes load.filler load.scatter"
)

// Workload returns the operations that the section load describes.
func (s Scenario) Workload() loadgen.Workload {
	l := s.Load
	w := loadgen.Workload{
		Keys:         l.Keys,
		KeyDist:      loadgen.KeyDist(l.KeyDist),
		Scatter:      l.Scatter,
		ZipfS:        l.ZipfS,
		HotspotKeys:  l.HotspotKeys,
		HotspotOps:   l.HotspotOps,
		HotShare:     l.HotShare,
		ReadShare:    l.ReadShare,
		IncrShare:    l.IncrShare,
		CASShare:     l.CASShare,
		InsertShare:  l.InsertShare,
		Preload:      l.Preload,
		PayloadBytes: int(l.Payload),
		Filler:       loadgen.Filler(l.Filler),
	}

	if l.Sizes != "" {
		w.PayloadBytes, w.Sizes, _ = loadgen.ParseSizes(l.Sizes) // Validate reports the error
	}
	return w
}

// SetWorkload replaces the operations of the section load. Zero fields of w select the defaults of package loadgen.
func (s *Scenario) SetWorkload(w loadgen.Workload) {
	full := loadgen.Options{Workload: w}.WithDefaults().Workload
	l := &s.Load
	l.Keys = full.Keys
	l.KeyDist = string(full.KeyDist)
	l.Scatter = w.Scatter
	l.ZipfS = w.ZipfS
	l.HotspotKeys = w.HotspotKeys
	l.HotspotOps = w.HotspotOps
	l.HotShare = w.HotShare
	l.ReadShare = w.ReadShare
	l.IncrShare = w.IncrShare
	l.CASShare = w.CASShare
	l.InsertShare = w.InsertShare
	l.Preload = w.Preload
	l.Payload = Size(full.PayloadMean())
	l.Sizes = w.Sizes.String()
	l.Filler = string(w.Filler)
}

func (s Scenario) canPreload() bool {
	return (HasSteady(s) && s.Safety == nil) || s.Capacity != nil || s.Saturation != nil
}

// ExpectsHits reports whether the scenario's reads are meant to find a value.
func ExpectsHits(s Scenario) bool {
	return s.Load.ReadShare > 0 && !s.Load.AllowMisses && s.Machine != "null" && s.canPreload()
}

// Preloads reports whether a run writes its keys before the warm-up: because of load.preload, or because its reads
// would otherwise miss. An operational scenario controls the size of the log, so it must ask for a preload.
func Preloads(s Scenario) bool {
	automatic := preload.Automatic(loadgen.Options{Workload: s.Workload()})
	return s.Load.Preload || (ExpectsHits(s) && s.Course == nil && automatic.Workload.Preload)
}

// unboundedKeys reports whether load.keys limits neither the writes nor the reads.
func (l Load) unboundedKeys() bool { return l.inserts() && l.KeyDist != string(loadgen.KeysLatest) }

// workloadAxis sets a preset. It reads no file, so that a stored scenario is complete.
type workloadAxis struct{ scenario *Scenario }

// UnmarshalText implements encoding.TextUnmarshaler.
func (a workloadAxis) UnmarshalText(text []byte) error {
	presets, err := workloads.Presets()
	if err != nil {
		return err
	}

	var names []string
	for _, preset := range presets {
		if strings.EqualFold(preset.Name, string(text)) {
			a.scenario.SetWorkload(preset.Workload)
			return nil
		}
		names = append(names, preset.Name)
	}
	return syntaxError{string(text), "one of " + strings.Join(names, ", ") + "; give a file to --workload"}
}

// validateWorkload validates the keys that go beyond a mix of reads and writes of one size.
func (s Scenario) validateWorkload(f *fieldErrors) {
	l := s.Load
	for _, share := range []struct {
		key                     string
		value                   float64
		withInserts, withSafety bool
	}{
		{"load.incr_share", l.IncrShare, true, false},
		{"load.cas_share", l.CASShare, false, false},
		{"load.insert_share", l.InsertShare, true, false},
		{"load.hot_share", l.HotShare, false, true},
		{"load.hotspot_keys", l.HotspotKeys, true, true},
		{"load.hotspot_ops", l.HotspotOps, true, true},
	} {
		f.need(share.value >= 0 && share.value <= 1, share.key, share.value, "0 to 1")
		f.need(share.value == 0 || share.withInserts || !l.inserts(), share.key, share.value,
			"0 with load.key_dist %s, which gives each write a new key; use --key-dist uniform", l.KeyDist)
		f.need(share.value == 0 || share.withSafety || s.Safety == nil, share.key, share.value,
			"0 in a safety search, which has its own mix (safety.cas_share)")
	}

	others := l.IncrShare + l.CASShare
	f.need(others == 0 || l.ReadShare+others <= 1+1e-9, "load.read_share", l.ReadShare,
		"at most 1 minus load.incr_share and load.cas_share (%v together)", others)
	f.need(l.CASShare == 0 || l.Keys <= casKeysMax, "load.keys", l.Keys, "at most %d with load.cas_share", casKeysMax)
	f.need(l.ZipfS == 0 || (l.ZipfS > 1 && l.ZipfS <= 10), "load.zipf_s", l.ZipfS, "above 1 and at most 10")
	if l.Filler != "" {
		f.oneOf("load.filler", l.Filler, "random", "text", "constant")
	}
	f.need(l.Sizes == "" || s.hasValidSizes(), "load.sizes", quoted(l.Sizes),
		"sizes from %dB to %dB, such as 64B..4KiB, lognormal(256B,1.2,64KiB) or 128B:9,4KiB:1",
		payloadBytesMin, payloadBytesMax)
}

func (s Scenario) hasValidSizes() bool {
	fixed, sizes, err := loadgen.ParseSizes(s.Load.Sizes)
	w := loadgen.Workload{PayloadBytes: fixed, Sizes: sizes}
	return err == nil && w.PayloadMax() > 0 && w.PayloadMax() <= payloadBytesMax &&
		loadgen.Options{Workload: w}.WithDefaults().Validate() == nil
}
