package scenario

import (
	"errors"
	"slices"

	"github.com/raftmark/raftmark/internal/textfile"
)

// Overlay is a scenario file whose cluster, network and load apply to other scenarios. Those keep their own axes and
// thresholds, and their own way of measuring.
type Overlay struct {
	// Scenario is the file on its own. With emulated links, it is in the network lab.
	Scenario Scenario

	src  Source
	file decoded
}

// measurementKeys returns the keys that an [Overlay] does not apply, other than the name, axes and thresholds.
func measurementKeys() []string {
	return []string{"warmup", "steady", "faults", "trial", "runs", "budget", "precision", "interleave", AxisLostRegion}
}

// Overlay decodes the file. Call [Overlay.Validate] before it is applied.
func (src Source) Overlay() (Overlay, error) {
	file, err := src.decode(Default())
	if err != nil {
		return Overlay{}, err
	}

	s := file.scenario
	o := Overlay{Scenario: s, src: src, file: file}
	if !o.Sets("placement") && (emulatesLinks(s) || s.Axes[axisLoss] != nil) {
		inLab := Default()
		inLab.Placement = PlacementNetns
		o.file, err = src.decode(inLab)
		o.Scenario = o.file.scenario
	}
	return o, err
}

// Sets reports whether the file has any of the keys, such as "load.keys".
func (o Overlay) Sets(keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return textfile.Find(o.file.doc.Root, key) != nil })
}

// Ignored returns the keys of the file that ApplyTo leaves out.
func (o Overlay) Ignored() []string {
	return slices.DeleteFunc(measurementKeys(), func(key string) bool { return !o.Sets(key) })
}

// Validate returns the errors of the file with their lines, or else a note for each key that has no effect.
func (o Overlay) Validate() (notes []string, err error) {
	s := o.Scenario.Clone()
	var f fieldErrors
	const replaces = "left out, unless the file has the name of the part that it replaces"
	for _, kind := range s.selectedKinds() {
		f.need(kind.Section == "", kind.Section, "set", replaces)
	}

	// An overlay changes built-in scenarios, which are trusted to name programs and system files.
	const byFlag = "given on the command line, so that a scenario file cannot run a command"
	f.need(s.Placement == PlacementProcess || s.Placement == PlacementNetns, "placement", quoted(s.Placement),
		"left out, %s or %s; use --hosts, --system or --targets", PlacementProcess, PlacementNetns)
	f.need(s.Program == "", "program", quoted(s.Program), byFlag)
	f.need(s.Axes["program"] == nil, "axes.program", "set", byFlag)
	f.need(s.Axes["system"] == nil, "axes.system", "set", byFlag)
	if err := errors.Join(f...); err != nil {
		return nil, locate(o.src.Name, o.file.doc, err)
	}

	_, notes, err = o.src.load(decoded{s, o.file.doc, o.file.notes}, nil)
	return notes, err
}

// ApplyTo gives a scenario the file's keys.
func (o Overlay) ApplyTo(s *Scenario) {
	if o.Scenario.Placement == PlacementNetns {
		s.Placement = PlacementNetns
	}
	own := *s
	*s, _, _ = decodeScenario(own, o.src.Text) // Source.Overlay has decoded the same text

	s.Name = own.Name
	s.Placement = own.Placement
	s.Axes = own.Axes
	s.Thresholds = own.Thresholds
	s.Warmup = own.Warmup
	s.Steady = own.Steady
	s.Faults = own.Faults
	s.Trial = own.Trial
	s.Runs = own.Runs
	s.Budget = own.Budget
	s.Precision = own.Precision
	s.Interleave = own.Interleave
	s.LostRegion = own.LostRegion
	if len(o.Scenario.Regions) > 0 { // the text has a file's name, or other regions too
		s.RoundTrips = o.Scenario.RoundTrips.clone()
	}

	s.AllOps = s.AllOps && KindOf(*s).clientPort // as the overview does with --all-ops
	s.Steady = s.Load.Steps.wholeCycles(s.Steady)
	if len(s.Load.Steps) > 0 { // they replace the rate
		s.Load.Rate = o.Scenario.Load.Rate
	}
	if o.Sets("load.keys") { // a distribution that inserts would ignore their number
		s.Load.KeyDist = o.Scenario.Load.KeyDist
	}
	if kind := KindOf(*s); kind.payloadKey != "" && o.Sets("load.payload", "load.sizes") {
		kind.copyPayload(s)
	}
}
