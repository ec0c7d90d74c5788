package layout

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"al.essio.dev/pkg/shellescape"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

func methodSection(s *model.Study, c Chapter) page.Section {
	items := slices.Clone(c.Method)
	if paired := analysis.Method(s.Result); c.Conditions == nil && paired != "" {
		items = append(items, paired, clockMethod(s))
	} else if c.Conditions == nil {
		items = append(items, "Comparisons use one value per run, or per trial of a fault. The ratio of the geometric "+
			"means has an uncorrected Welch t interval. A title corrects for its own comparisons. Inconclusive does "+
			"not mean that there is no difference.", clockMethod(s))
	}

	items = append(items, "A quantile is an observed value. It needs enough samples for a finite 95% confidence "+
		"interval: p90 needs 36, p95 72, p99 368 and p99.9 3688. Brackets hold the distribution-free 95% interval of a "+
		"median, which needs 6 runs or trials.")
	var facts []string
	for _, f := range Facts(s) {
		facts = append(facts, f.Name+" "+f.Value)
	}

	return page.Section{
		ID:    "method",
		Title: "Method",
		Blocks: []page.Block{
			page.Paragraph(format.Titled(strings.Join(facts, " · "))),
			Fold("How it was measured", List(items...)),
			Fold("How to reproduce", ReproduceSection(s).Blocks...),
			Fold("Environment", EnvironmentSection(s).Blocks...),
		},
	}
}

func clockMethod(s *model.Study) string {
	if s.Foreign() {
		return "All timestamps come from the load generator's monotonic clock, so the phases of a failover are not known."
	}
	if len(s.Hosts.All) == 0 {
		return "All timestamps come from one monotonic clock that the processes share."
	}

	within := 0.0
	when := "in all trials"
	for i := range s.Trials {
		within = max(within, float64(s.Trials[i].ClockBoundUs))
	}

	if within == 0 {
		within = s.Hosts.ClockBoundUs()
		when = "before the run"
	}

	return fmt.Sprintf("Client-side times, including outages, use only the load generator's monotonic clock. The offsets "+
		"of the nodes' clocks were known to within %s %s.", format.Duration(within), when)
}

// ReproduceSection describes how to repeat the experiment and how to regenerate its report.
func ReproduceSection(s *model.Study) page.Section {
	m := s.Manifest
	command := s.Hosts.Named(shellescape.QuoteCommand(m.Command))
	if m.Commit != "" {
		command = "git checkout " + m.Commit + "\n" + command
	}

	text := fmt.Sprintf("The seed (%d) fixes the arrivals, the keys and the timing of faults.", m.Seed)
	if m.Dirty {
		text += " The build had unrecorded local changes, so this run cannot be repeated exactly."
	}

	return page.Section{
		ID:    "reproduce",
		Title: "How to reproduce",
		Blocks: append([]page.Block{
			page.Code(command), page.Paragraph(text),
			page.Paragraph("`raftmark report DIR` renders this page again, byte for byte. `raftmark check DIR` repeats the " +
				"safety checks if the history was kept. `sha256sum -c SHA256SUMS` verifies the files."),
		}, systemRepeat(s)...),
	}
}

// EnvironmentSection describes the hosts, the software and the effective options.
func EnvironmentSection(s *model.Study) page.Section {
	e := s.Manifest.Environment
	t := format.Table("Host and software.", 2, "property", "value")
	data := cmp.Or(e.Filesystem, "unknown")
	if len(s.Hosts.All) > 0 || s.OfService() {
		t.Caption = "Host of the load generator, and software."
		data = ""
	}

	nodes := nodeSettingsTable(s)
	procs := "GOMAXPROCS"
	if len(nodes.Rows) > 0 {
		procs += " of the load generator"
	}

	for _, row := range [][2]string{
		{"host", s.Hosts.ClientsName()},
		{"processor", fmt.Sprintf("%s, %d CPUs, %s", cmp.Or(e.CPUModel, "unknown"), e.CPUs, e.Arch)},
		{"SMT", e.SMT},
		{"frequency governor", e.Governor},
		{procs, strconv.Itoa(e.GOMAXPROCS)},
		{"memory", fmt.Sprintf("%.1f GiB", float64(e.MemoryBytes)/(1<<30))},
		{"operating system", strings.TrimSpace(e.OS + " " + e.Kernel)},
		{"file system of the data", data},
		{"virtualization", cmp.Or(e.Virtual, "none found")},
		{"CPU steal over the run", cpuSteal(e)},
		{"Go", e.GoVersion},
		{"placement", cmp.Or(e.Placement, "unknown")},
	} {
		if row[1] != "" {
			t.Add(table.Of(row[0]), table.Of(row[1]))
		}
	}

	if quota := cpuQuota(e); quota != "" {
		t.Add(table.Of("CPU quota"), table.Of(quota))
	}
	if e.MemoryLimitBytes > 0 {
		t.Add(table.Of("memory limit"), table.Ofn("%.1f GiB", float64(e.MemoryLimitBytes)/(1<<30)))
	}
	if e.Niceness != nil {
		t.Add(table.Of("niceness of the nodes and the load"), table.Ofn("%d", *e.Niceness))
	}
	if e.TimerSlackUs > 0 {
		t.Add(table.Of("timer slack of the nodes"), table.Ofn("%d µs", e.TimerSlackUs))
	}

	servers := format.Table("The servers of the service.", 3, "node", "address", "program")
	for _, server := range s.Manifest.Service {
		servers.Add(table.Ofn("%d", server.Node), table.Of(server.Address), table.Of(cmp.Or(server.Program, "unknown")))
	}

	return page.Section{
		ID:    "environment",
		Title: "Environment",
		Blocks: Present(
			page.Table{Table: servers}, page.Table{Table: s.Hosts.Table()}, page.Table{Table: s.Hosts.UsageTable()},
			page.Table{Table: t},
			Fold("Settings of the nodes", page.Table{Table: nodes}),
			Fold("Effective options", page.Code(optionsText(s))), Fold("Scenario", page.Code(string(s.Scenario))),
		),
	}
}

// cpuSteal describes the CPU steal of a host.
func cpuSteal(e result.Environment) string {
	if e.OS == "darwin" {
		return "not observed"
	}
	return fmt.Sprintf("%.2f%%", e.StealPercent)
}

// cpuQuota describes the CPU quota of a host. It returns "" if the host has none.
func cpuQuota(e result.Environment) string {
	if e.CPUQuota == 0 || (e.CPUQuota == float64(e.CPUs) && e.ThrottledPercent == 0) {
		return ""
	}
	return fmt.Sprintf("%.2f CPUs, throttled in %.1f%% of the periods", e.CPUQuota, e.ThrottledPercent)
}

// Facts returns the date, version, seed and labels of a result.
func Facts(s *model.Study) []page.Fact {
	m := s.Manifest
	facts := []page.Fact{{Name: "run", Value: m.Started.UTC().Format("2006-01-02 15:04 UTC")}}
	if q := s.Summary.Sequential; q != nil && q.Extensions > 0 {
		until := m.Finished.UTC().Format("2006-01-02 15:04 MST")
		facts = append(facts, page.Fact{Name: "resumed", Value: format.Plural(q.Extensions, "time") + ", until " + until})
	} else if m.Finished.After(m.Started) {
		facts = append(facts, page.Fact{Name: "took", Value: m.Finished.Sub(m.Started).Round(time.Second).String()})
	}
	facts = append(facts, buildFacts(&m)...)
	facts = append(facts, page.Fact{Name: "seed", Value: strconv.FormatUint(m.Seed, 10)})
	for _, key := range slices.Sorted(maps.Keys(m.Labels)) {
		facts = append(facts, page.Fact{Name: key, Value: m.Labels[key]})
	}
	return facts
}

// buildFacts names the builds that the nodes ran, and that of the benchmark.
func buildFacts(m *result.Manifest) (facts []page.Fact) {
	own := result.Build{Version: m.Version, Commit: m.Commit, Dirty: m.Dirty}
	if len(m.Programs) > 0 {
		return append(ProgramFacts(m), page.Fact{Name: "measured by", Value: buildText(own)})
	}

	if m.Commit != "" {
		facts = append(facts, page.Fact{Name: "commit", Value: buildText(own)})
	}
	if m.Version != "" && (m.Commit == "" || !strings.HasSuffix(m.Version, m.Commit[:min(12, len(m.Commit))])) {
		facts = append(facts, page.Fact{Name: "raftmark", Value: m.Version})
	}
	return facts
}

// ProgramFacts names the build of each value of the axis program.
func ProgramFacts(m *result.Manifest) (facts []page.Fact) {
	for _, program := range slices.Sorted(maps.Keys(m.Programs)) {
		facts = append(facts, page.Fact{Name: program, Value: "build " + buildText(model.BuildOf(m, program))})
	}
	return facts
}

// buildText returns the commit of a build, or else its version.
func buildText(b result.Build) string {
	text := cmp.Or(b.Commit[:min(12, len(b.Commit))], b.Version, "unknown")
	if b.Dirty {
		text += " with local changes"
	}
	return "`" + text + "`"
}

// optionLines lists the options of an arm, one per line, sorted.
func optionLines(a *model.Arm) []string {
	flat := a.Settings()
	var lines []string
	for _, key := range slices.Sorted(maps.Keys(flat)) {
		lines = append(lines, key+" = "+flat[key])
	}
	return lines
}

// optionsText lists the options that all arms share, followed by the remaining options of each arm.
func optionsText(s *model.Study) string {
	var shared []string
	all := make([][]string, len(s.Arms))
	for i, a := range s.Arms {
		all[i] = optionLines(a)
		if i == 0 {
			shared = slices.Clone(all[i])
		}
		shared = slices.DeleteFunc(shared, func(line string) bool { return !slices.Contains(all[i], line) })
	}

	lines := slices.Clone(shared)
	for i, a := range s.Arms {
		own := slices.DeleteFunc(all[i], func(line string) bool { return slices.Contains(shared, line) })
		if len(own) > 0 {
			lines = append(append(lines, "", a.Label+":"), own...)
		}
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// filesSection links to the files of the result, which are in the parent directory of the report.
func filesSection(s *model.Study) page.Section {
	ops := "all operations around faults, and a sample of the others"
	if len(s.Arms) > 0 && s.Arms[0].Config["all_ops"] == true {
		ops = "all operations"
	}

	var links page.Links
	for _, f := range [][2]string{
		{result.ManifestFile, "command, version and environment"}, {result.ScenarioFile, "effective scenario"},
		{result.SystemFile("*"), "system file"},
		{result.SummaryFile, "findings, effects and all summary numbers"}, {result.SummaryCSVFile, "for spreadsheets"},
		{result.BenchfmtFile, "for benchstat"}, {result.CalibrationFile, "calibration of the host"},
		{result.TrialsFile, "one row per trial"}, {result.TimelineFile, "one row per time bin"},
		{result.StagesFile, "sampled proposals at the leader"}, {result.FollowersFile, "the same at each follower"},
		{result.TelemetryFile, "input of the diagnosis"}, {"*" + result.ProfileSuffix, "CPU profile, for go tool pprof"},
		{result.EventsFile, "events of the nodes and the benchmark"}, {result.SeriesFile, "the intervals of long runs"},
		{result.OpsFile, ops},
		{result.SaturationFile, "one row per attempted rate"}, {result.ExchangeFile, "one row per point and run"},
		{result.ElectionsFile, "simulation settings and quantiles"}, {result.ElectionsTrialsFile, "one row per crash"},
		{result.ElectionsHoursFile, "one row per virtual hour"}, {result.IntervalsFile, "for HistogramLogAnalyzer"},
		{"*" + result.PercentilesSuffix, "for HdrHistogram's plotters"}, {result.ChecksumsFile, "checksums"},
	} {
		for _, pattern := range []string{f[0], f[0] + result.PackedSuffix} {
			names, _ := fs.Glob(os.DirFS(s.Dir), pattern) // the patterns are well-formed
			for _, name := range names {
				links = append(links, page.Link{Href: "../" + name, Text: name, Note: f[1]})
			}
		}
	}

	links = append(links, page.Link{Href: MarkdownFile, Text: MarkdownFile, Note: "this report as Markdown"})
	return page.Section{ID: "data", Title: "Data", Blocks: []page.Block{Fold("Files of the result", links)}}
}
