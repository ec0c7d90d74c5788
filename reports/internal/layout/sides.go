package layout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

const (
	sidesTitle = "How the systems differ"
	notStated  = "not stated"
)

// Sides holds the arms of a comparison of different systems. Its methods state what qualifies their numbers, and
// return nothing if it is empty.
type Sides []side

type side struct {
	result.System
	study *model.Study
	arm   *model.Arm
}

// SidesOf returns the arms of the results, or nil unless they have different systems, one of them from a system file.
func SidesOf(all ...*model.Study) (sides Sides) {
	described := false
	for _, s := range all {
		described = described || len(s.Manifest.Systems) > 0
		for _, a := range s.Arms {
			system := s.SystemOf(a)
			system.Name = cmp.Or(system.Name, a.System())
			sides = append(sides, side{system, s, a})
		}
	}

	if !described || !sides.differ(func(o side) string { return o.Name }) {
		return nil
	}
	return sides
}

func (all Sides) differ(value func(side) string) bool { return len(format.DistinctOf(all, value)) > 1 }

// each lists a value of each system, such as "http for etcd and resp for raftmark".
func (all Sides) each(value func(side) string) string {
	return format.Listed(format.DistinctOf(all, func(o side) string { return value(o) + " for " + o.Name }))
}

// ifGRPC returns text if any side uses gRPC, and "" otherwise.
func (all Sides) ifGRPC(text string) string {
	if slices.ContainsFunc(all, func(o side) bool { return o.Driver == "grpc" }) {
		return text
	}
	return ""
}

func (o side) promise() string { return cmp.Or(o.Promise, notStated) }
func (o side) driver() string  { return cmp.Or(o.Driver, "the built-in client") }
func (o side) timeout() string {
	return cmp.Or(analysis.ElectionTimeoutOf(&o.study.Manifest, &o.arm.Arm), notStated)
}

// label names the arm, or its system if the result has no other arm.
func (o side) label() string {
	if len(o.study.Arms) == 1 {
		return o.Name
	}
	label := format.Arm(o.arm.Plain())
	if strings.Contains(label, ",") {
		return "“" + label + "”"
	}
	return label
}

// atPeak reports whether the arm measured a maximum throughput.
func (o side) atPeak() bool { return len(o.arm.Closed) > 0 || o.arm.Saturation != nil }

// Caveats returns all caveats of the comparison.
func (all Sides) Caveats() Caveats {
	if len(all) == 0 {
		return nil
	}
	return slices.Concat(
		all.SharedCaveats(),
		Sentences(RankUnfair, all.timeoutCaution()),
		all.flushCaveats(),
		all.warnings(),
		CaveatsOf(RankSkew, all.connectionsCaution()),
		Sentences(RankSkew, all.driverLatencyCaution()).About(TopicLatency),
		Sentences(RankSkew, all.driverRateCaution()),
		CaveatsOf(RankScope, all.sharedCPUCaution()),
	)
}

// SharedCaveats returns those of [Sides.Caveats] that do not depend on the load.
func (all Sides) SharedCaveats() (caveats Caveats) {
	if len(all) == 0 {
		return nil
	}

	var features, tuned []string
	for _, o := range all {
		if o.Features != "" {
			features = append(features, o.Name+" "+o.Features+".")
		}
		if len(o.Tuning) > 0 {
			tuned = append(tuned, o.Name)
		}
	}
	if len(features) == 0 {
		features = []string{"The systems may differ in their features, and so in their work per write."}
	}
	if len(tuned) > 0 {
		features = append(features, "The tuning of "+format.Listed(format.Distinct(tuned...))+
			" is part of the result, and the report lists it under “"+sidesTitle+"”.")
	}

	if all.differ(side.promise) {
		promises := format.DistinctOf(all, func(o side) string { return o.Name + ": " + o.promise() + "." })
		caveats = CaveatsOf(RankUnfair, "The guarantees for an acknowledged write differ. "+strings.Join(promises, " "))
	}
	caveats = append(caveats, Caveat{
		Rank:   RankUnfair,
		Text:   "raftmark's authors wrote this benchmark, which measures only operations on single keys.",
		Detail: strings.Join(format.Distinct(features...), " "),
	})
	if all.differ(side.driver) {
		caveats = append(caveats, Caveat{
			Rank: RankSkew,
			Text: "The numbers include the cost of each client protocol: " + all.each(side.driver) + ".",
			Detail: "A system's native client may be faster" +
				all.ifGRPC(", and needs no conversion between JSON and gRPC") + ".",
		})
	}
	return caveats
}

func (all Sides) timeoutCaution() string {
	unmatched := func(o side) bool {
		return len(o.study.Kinds) > 0 && (o.timeout() == notStated || !slices.ContainsFunc(all, func(other side) bool {
			return other.Name != o.Name && other.timeout() == o.timeout()
		}))
	}
	if !slices.ContainsFunc(all, unmatched) {
		return ""
	}
	return "Outages do not rank these systems, because the election timeout is " + all.each(side.timeout) + "."
}

// connectionsCaution states the connections behind a throughput, which depends on them more than on most settings.
func (all Sides) connectionsCaution() string {
	peaks := slices.DeleteFunc(slices.Clone(all), func(o side) bool { return !o.atPeak() })
	if len(peaks) == 0 {
		return ""
	}

	prefix := "Throughputs and their ratio depend on `--conns`: a system is usually faster if its clients " +
		"share connections" + peaks.ifGRPC(", as gRPC clients normally do") + ". "
	if !peaks.differ(side.connections) {
		return prefix + "Each system: " + peaks[0].connections() + "."
	}
	each := format.DistinctOf(peaks, func(o side) string { return o.label() + ": " + o.connections() + "." })
	return prefix + strings.Join(each, " ")
}

func (o side) connections() string {
	switch {
	case o.arm.Connections.N > 0:
		return o.arm.Connections.String()
	case o.Driver == "process":
		return "managed by its client process"
	case o.Driver == "resp":
		return "not recorded, and possibly pipelined"
	}
	return "not recorded"
}

// sharedCPUCaution warns that a costly client takes CPU time from its own servers.
func (all Sides) sharedCPUCaution() string {
	costs := format.DistinctOf(all, func(o side) string {
		if len(o.arm.Closed) == 0 || o.study.OfService() || o.study.Hosts.Several() || o.study.Hosts.Apart() {
			return ""
		}
		return format.Time(analysis.Peak(&o.arm.Arm).GeneratorCPUUsPerOp) + " for " + o.label()
	})
	if len(costs) == 0 {
		return ""
	}

	disk := ""
	if us := all[0].study.Summary.Calibration.FsyncUs.P50; us != nil {
		disk = ", on which an fsync takes " + format.Time(*us)
	}
	return fmt.Sprintf("The nodes and the load generator share %s and one disk%s. The generator's CPU time per "+
		"operation is %s. With a host per node or a slower disk, the ratios can be very different.",
		format.Plural(all[0].study.Manifest.Environment.CPUs, "CPU"), disk, format.Listed(costs))
}

// driverLatencyCaution states the share of the protocols in a latency at a fixed rate.
func (all Sides) driverLatencyCaution() string {
	irrelevant := func(o side) bool { return o.atPeak() || o.arm.Steady == nil }
	if !all.differ(side.driver) || slices.ContainsFunc(all, irrelevant) {
		return ""
	}

	measured := slices.DeleteFunc(slices.Clone(all), func(o side) bool { return o.DriverP50Us == 0 })
	if len(measured) == 0 {
		return ""
	}
	return "The latencies include the benchmark's client: against a server that does no work, its median write takes " +
		measured.each(func(o side) string { return format.Time(o.DriverP50Us) }) + "."
}

// driverRateCaution states the maximum rate of each protocol's client, which bounds a throughput.
func (all Sides) driverRateCaution() string {
	measured := slices.DeleteFunc(slices.Clone(all), func(o side) bool { return !o.atPeak() || o.DriverMaxPerS == 0 })
	if !all.differ(side.driver) || len(measured) == 0 {
		return ""
	}
	return "The benchmark's client also limits the throughputs: against a server that does no work, it reaches " +
		measured.each(func(o side) string { return format.Ops(o.DriverMaxPerS) }) + "."
}

// flushesMin is the number of write buffers that a run must fill for the last, unflushed one to be negligible.
const flushesMin = 20

func (all Sides) flushCaveats() (caveats Caveats) {
	for _, o := range all {
		own := Sentences(RankUnfair, o.flushCaution())
		if !o.atPeak() {
			own = own.About(TopicLatency)
		}
		caveats = append(caveats, own...)
	}
	return caveats
}

func (o side) flushCaution() string {
	buffer := float64(o.FlushBytes)
	stored := analysis.StoredBytes(&o.arm.Arm)

	number := "latency"
	if o.atPeak() {
		number = "throughput"
	}

	switch {
	case analysis.Unflushed(&o.study.Manifest, &o.arm.Arm):
		return fmt.Sprintf("The %s of %s may omit the cost of flushing its state: it buffers up to %s, and a run stored "+
			"less.", number, o.label(), format.Bytes(buffer))
	case o.atPeak() && stored > 0 && stored < flushesMin*buffer:
		return fmt.Sprintf("The throughput and CPU time of %s omit the work that it defers beyond a run: the flush of "+
			"its last write buffer (%s when full; a run stored %s of values), and any later compactions.", o.label(),
			format.Bytes(buffer), format.Bytes(stored))
	}
	return ""
}

// warnings returns each arm's first warning of each code that no other caveat covers.
func (all Sides) warnings() (caveats Caveats) {
	for _, o := range all {
		covered := codesWithCaveat()
		for _, f := range o.study.Summary.FindingsOf(o.arm.Name) {
			if f.Severity == result.SeverityWarning && !slices.Contains(covered, f.Code) {
				covered = append(covered, f.Code)
				text := sentence(o.label() + ": " + o.study.Hosts.Named(f.String()))
				caveats = append(caveats, Caveat{Rank: RankOf(f.Code), Code: f.Code, Text: text})
			}
		}
	}
	return caveats
}

// Section lists the conditions of each arm, and the tuning of each system.
func (all Sides) Section() page.Section {
	if len(all) == 0 {
		return page.Section{}
	}

	t := format.Table("The stored data counts only the values of an average run. A write buffer also holds their "+
		"keys and headers."+all.ifGRPC(" Requests that share a gRPC connection do not wait for each other's replies."), 5,
		"experiment", "system", "election timeout", "client", "connections", "stored data")
	var items []string
	for _, o := range all {
		t.Add(table.Of(o.study.Manifest.Name), table.Of(o.label()), table.Of(o.timeout()), table.Of(o.driver()),
			table.Of(o.connections()), table.Of(format.Bytes(analysis.StoredBytes(&o.arm.Arm))))

		for _, tuning := range o.Tuning {
			items = append(items, o.Name+" "+tuning+".")
		}
		if len(o.Tuning) == 0 && o.Features == "" {
			items = append(items, "The result does not record whether "+o.Name+" tunes itself for such a benchmark.")
		} else if len(o.Tuning) == 0 {
			items = append(items, "The system file lists no tuning of "+o.Name+". With other settings, it may do better.")
		}
	}

	if !slices.ContainsFunc(all, func(o side) bool { return o.Routing != "leader" }) {
		items = append(items, "The client sends each request to the leader first. Its rules for retries and failover "+
			"may differ from those of the systems' own clients.")
	}

	return page.Section{
		ID:     "systems",
		Title:  sidesTitle,
		Blocks: []page.Block{page.List{Items: format.Distinct(items...)}, page.Table{Table: t}},
	}
}
