package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/scenariodoc"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	sequence "github.com/raftmark/raftmark/cmd/raftmark/internal/overview"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/spacetime"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/transport/transportkind"
)

const (
	listAll     = "all"
	listScripts = "scripts"
	// listWidth is the maximum line width of the output of raftmark list.
	listWidth = 100
)

// topic is a category that raftmark list shows, such as scenarios or faults.
type topic struct {
	name, title string
	rows        [][]string // one row per item, with its name first and its description last
}

func newListCommand() *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use:   "list [TOPIC | scenarios NAME | scripts NAME]",
		Short: "List built-in scenarios, axes, scenario keys, faults and more",
		Long: `List the main built-in scenarios, grouped by the question that they answer. --all lists every scenario.

With a topic, describe it in full: scenarios, faults, networks, systems, transports, storages, axes, keys,
metrics, scripts, or all.

"list scenarios NAME" prints the YAML file of a built-in scenario, as a starting point for your own.
"list scripts NAME" prints a built-in protocol script, which raftmark trace draws.`,
		Example: `  raftmark list
  raftmark list --all
  raftmark list axes
  raftmark list scenarios quick > mine.yaml`,
		Args: wantArguments(0, 2, "raftmark list: got %d arguments, want a topic or 'scenarios NAME'"),
		RunE: func(cmd *cobra.Command, args []string) error {
			for i := range args {
				args[i] = strings.ToLower(args[i])
			}
			if len(args) == 2 && args[0] == listScripts {
				return printScript(cmd.OutOrStdout(), args[1])
			} else if len(args) == 2 {
				return printScenario(cmd.OutOrStdout(), args[0], args[1])
			}

			topics, err := listTopics()
			if err != nil {
				return err
			}

			if len(args) == 0 {
				return printOverview(cmd.OutOrStdout(), topics, all)
			}
			if args[0] != listAll {
				at := slices.IndexFunc(topics, func(t topic) bool { return t.name == args[0] })
				if at < 0 {
					return exit.Usage(fmt.Errorf("unknown topic %q: want %s", args[0], topicNames(topics)))
				}
				topics = topics[at : at+1]
			}

			return printTopics(cmd.OutOrStdout(), topics)
		},
		ValidArgsFunction: completeList,
	}
	cmd.Flags().BoolVar(&all, "all", false, "list every built-in scenario, not only the main ones")
	return cmd
}

// completeList completes a topic, or the name of a scenario or script.
func completeList(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	topics, err := listTopics()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}

	var names []string
	if len(args) == 0 {
		names = append(names, listAll)
		for _, t := range topics {
			names = append(names, t.name)
		}
	} else if slices.Equal(args, []string{topics[0].name}) {
		for _, row := range topics[0].rows {
			names = append(names, row[0])
		}
	} else if slices.Equal(args, []string{listScripts}) {
		names = spacetime.BuiltinNames()
	}

	return names, cobra.ShellCompDirectiveNoFileComp
}

// printScenario prints the file of a built-in scenario.
func printScenario(out io.Writer, topic, name string) error {
	text := bench.BuiltinYAML(name)
	switch {
	case topic != "scenarios":
		return exit.Usage(fmt.Errorf("unexpected argument %q: only the topics scenarios and scripts take a name", name))
	case name == bench.ElectionsName:
		return exit.Usage(fmt.Errorf("%s is a simulation without a scenario file: see 'raftmark bench %[1]s --help'", name))
	case name == overview.Name:
		return exit.Usage(fmt.Errorf("%s has no file of its own: its parts are %s", name,
			strings.Join(overview.BuiltInParts(), ", ")))
	case text == nil:
		return exit.Usage(fmt.Errorf("unknown scenario %q: 'raftmark list --all' shows the built-in scenarios", name))
	}
	_, err := out.Write(text)
	return err
}

// printScript prints a built-in script.
func printScript(out io.Writer, name string) error {
	text := spacetime.Builtin(name)
	if text == nil {
		return exit.Usage(fmt.Errorf("unknown script %q: 'raftmark list scripts' shows the built-in scripts", name))
	}
	_, err := out.Write(text)
	return err
}

func topicNames(topics []topic) string {
	var names []string
	for _, t := range topics {
		names = append(names, t.name)
	}
	return strings.Join(names, ", ") + " or " + listAll
}

// listTopics returns all topics, the scenarios first.
func listTopics() ([]topic, error) {
	scenarios, err := scenarioRows()
	if err != nil {
		return nil, err
	}

	systems, err := systemRows()
	if err != nil {
		return nil, err
	}

	var faults, networks, scripts [][]string
	for _, name := range spacetime.BuiltinNames() {
		scripts = append(scripts, []string{name, shortened(spacetime.Describe(name), listWidth)})
	}

	for _, kind := range faultkind.Names() {
		faults = append(faults, []string{string(kind), faultkind.Describe(kind)})
	}
	for _, p := range scenario.LinkProfiles() {
		networks = append(networks, []string{p.Name, p.About, p.Link.String()})
	}

	return []topic{
		{"scenarios", "scenarios (raftmark bench NAME) and their expected durations", scenarios},
		{"faults", "faults", faults},
		{"networks", "networks (link.profile, with placement netns) and their one-way conditions", networks},
		{"systems", "systems", systems},
		{"transports", "transports", transportRows()},
		{"storages", "storages", [][]string{
			{"pebble", "Raft log or state machine on Pebble"},
			{"segments", "Raft log in append-only segment files"},
			{"mem", "Raft log or state machine in memory; not durable"},
			{"null", "state machine that discards every command, as a control"},
		}},
		{"axes", "axes (raftmark bench -L AXIS=V1,V2)", entryRows(scenariodoc.Axes())},
		{"keys", "keys of a scenario file (a.b is the key b in the section a)", entryRows(scenariodoc.Keys())},
		{"metrics", "metrics (bench --threshold, compare --max-regression)", metricRows()},
		{listScripts, "protocol scripts (raftmark trace NAME)", scripts},
	}, nil
}

// systemRows returns the systems that are part of this program, and then those that have a built-in system file.
func systemRows() ([][]string, error) {
	rows := [][]string{
		{scenario.SystemRaftmark, "the built-in Raft implementation"},
		{"floor", "the baseline: a replicated log without Raft (closed loop only)"},
	}

	for _, name := range systemfile.Builtin() {
		if name == scenario.SystemRaftmark {
			continue
		}

		file, err := systemfile.Load(name)
		if err != nil {
			return nil, err
		}
		rows = append(rows, []string{name, fmt.Sprintf("system file for %s (--system %s)", file.Title(), name)})
	}
	return rows, nil
}

// transportRows returns the transports and their descriptions.
func transportRows() (rows [][]string) {
	for _, name := range transportkind.All() {
		rows = append(rows, []string{name, transportkind.Named(name).Description})
	}
	return rows
}

// metricRows returns the metrics of stored results.
func metricRows() (rows [][]string) {
	for _, m := range metric.All() {
		if m.Counted() {
			m.Label += " (only --threshold, as in errors<0.1%)"
		} else if m.Secondary {
			m.Label += " (secondary: a limit covers it only by name)"
		}
		if m.Family() == "service" {
			m.Label += " from the actual send (compare: closed loops only)"
		}
		if m.Gated() {
			rows = append(rows, []string{m.Name, m.Label})
		}
	}
	return rows
}

// entryRows formats each entry as a heading with the unit and the default, followed by the indented meaning.
func entryRows(entries []scenariodoc.Entry) (rows [][]string) {
	const indent = "    "
	for _, e := range entries {
		heading := fmt.Sprintf("%-30s%s", e.Name, e.Unit)
		if e.Default == "required" {
			heading += ", required"
		} else if e.Default != "" {
			heading += ", default " + e.Default
		}
		rows = append(rows, []string{heading})
		for _, line := range format.Lines(strings.ReplaceAll(e.Meaning, "`", ""), listWidth-2*len(indent)) {
			rows = append(rows, []string{indent + line})
		}
	}
	return rows
}

// scenarioRows returns the scenarios sorted by name, except that quick, the default scenario and overview come first.
func scenarioRows() ([][]string, error) {
	scenarios, err := bench.Builtin()
	if err != nil {
		return nil, err
	}

	rows := [][]string{{bench.ElectionsName, "simulated", bench.ElectionsDescription}}
	var parts time.Duration
	for _, s := range scenarios {
		rows = append(rows, []string{s.Name, about(s.Planned()), s.Description})
		if slices.Contains(overview.BuiltInParts(), s.Name) {
			sequence.Shorten(&s)
			parts += s.Planned()
		}
	}

	rows = append(rows, []string{overview.Name, about(parts), overviewDescription})
	first := []string{overview.Name, bench.DefaultScenarioName, quickScenario}
	slices.SortFunc(rows, func(a, b []string) int {
		return cmp.Or(slices.Index(first, b[0])-slices.Index(first, a[0]), strings.Compare(a[0], b[0]))
	})
	return rows, nil
}

// quickScenario is the scenario recommended for a first run.
const quickScenario = "quick"

// question is a heading of raftmark list, with the main scenarios that answer it.
type question struct {
	text      string
	scenarios []string
}

func questions() []question {
	return []question{
		{"Where do I start?", []string{quickScenario, bench.DefaultScenarioName, overview.Name}},
		{"How fast is it?", []string{"latency", "throughput", "capacity", "versus-redis"}},
		{"What do batching, pipelining and the transport change?", []string{"batching-pipelining", "network"}},
		{"What does a failure cost?", []string{"failover", "failures", "power-loss"}},
		{"Is it linearizable under faults?", []string{"safety"}},
		{"What does a membership change cost?", []string{"members"}},
	}
}

// printOverview prints the main scenarios, or all of them with one line each, and names the other topics.
func printOverview(out io.Writer, topics []topic, all bool) error {
	var text strings.Builder
	if all {
		var full strings.Builder
		if err := printTopics(&full, topics[:1]); err != nil {
			return err
		}
		for line := range strings.Lines(full.String()) {
			fmt.Fprintln(&text, shortened(strings.TrimSuffix(line, "\n"), listWidth))
		}
	} else {
		writeQuestions(&text, topics[0])
	}

	_, err := fmt.Fprintf(out, "%s\nfor details: raftmark list scenarios NAME, or raftmark list TOPIC with one of\n  %s\n",
		&text, topicNames(topics))
	return err
}

// writeQuestions writes each question with its scenarios: the name, the duration and the description's first sentence.
func writeQuestions(text *strings.Builder, scenarios topic) {
	fmt.Fprintln(text, scenarios.title)
	for _, q := range questions() {
		fmt.Fprintf(text, "\n%s\n", q.text)
		for _, name := range q.scenarios {
			row := scenarios.rows[slices.IndexFunc(scenarios.rows, func(row []string) bool { return row[0] == name })]
			left := fmt.Sprintf("  %-21s%-8s", name, row[1])
			sentence, _, _ := strings.Cut(strings.TrimSuffix(row[2], "."), ". ")
			lines := format.Lines(sentence+".", listWidth-len(left))
			fmt.Fprintln(text, left+strings.Join(lines, "\n"+strings.Repeat(" ", len(left))))
		}
	}
	fmt.Fprintf(text, "\nfor all %d scenarios: raftmark list --all", len(scenarios.rows))
}

// shortened truncates a line to width at a word boundary, and marks the cut with an ellipsis.
func shortened(line string, width int) string {
	if utf8.RuneCountInString(line) <= width {
		return line
	}
	line = string([]rune(line)[:width-1])
	return strings.TrimRight(line[:strings.LastIndexByte(line, ' ')], " ,;:.") + " …"
}

// printTopics prints the topics in full, with each topic's descriptions aligned in one column.
func printTopics(out io.Writer, topics []topic) error {
	var errs []error
	for _, t := range topics {
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(table, t.title)
		for _, row := range t.rows {
			fmt.Fprintf(table, "  %s\n", strings.Join(row, "\t"))
		}
		errs = append(errs, table.Flush())
	}
	return errors.Join(errs...)
}

// about formats an estimated duration.
func about(d time.Duration) string {
	switch {
	case d <= 0:
		return "unknown"
	case d < 100*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 100*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	default:
		return fmt.Sprintf("%.1f h", d.Hours())
	}
}
