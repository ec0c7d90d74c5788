package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/collect"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/outfile"
	"github.com/raftmark/raftmark/reports/format"
)

// The bounds of explain --duration.
const (
	observeMin = 100 * time.Millisecond
	observeMax = 10 * time.Minute
)

type explainFlags struct {
	login    adminLogin
	admins   []string
	duration time.Duration
	json     bool
	trace    string
	save     string
	system   string
	targets  []string
}

// explained is the diagnosis of a running cluster, or of one configuration (arm) in a stored result.
type explained struct {
	arm string
	diagnosis.Diagnosis
	recordings []diagnosis.Recording
}

func newExplainCommand() *cobra.Command {
	var f explainFlags
	cmd := &cobra.Command{
		Use:   "explain [RESULT]",
		Short: "Say why a result or a running cluster is slow, and what to change",
		Long: `Say why a result or a running cluster is slow, and what to change.

It first reports a missing quorum, leader or member, and conditions such as pauses, a saturated link or large values.
For the median, the slowest 1% and the throughput limit, it then ranks the causes by their share of the time. The
diagnosis uses only measurements. Time without a measured cause is shown as unknown. Of fault trials, it divides only
the outages of failovers. Benchmarks within one process are not diagnosed.

With --admin, it observes a running cluster under that cluster's own load, and sends no requests of its own.
With --system and --targets, it reads the Prometheus metrics of another system, and writes no key. It sends the
requests of the system file's section metrics: a GET for the metrics, a GET or OPTIONS as a ping, and one POST per
member for the alarms and for the member list. It also logs in if the file has a login. For etcd, the requests are
GET /metrics, OPTIONS /version, POST /v3/maintenance/status and POST /v3/cluster/member/list.

Exit codes: 0 diagnosed, 1 the cluster could not be observed or, with --admin, was idle or had no leader or quorum,
2 RESULT is not a result, is corrupt or has no requests to diagnose.`,
		Example: `  raftmark explain results/20260101T120000Z-quick
  raftmark explain results/20260101T120000Z-quick --trace slowest.json
  raftmark explain --admin 127.0.0.1:7201 --duration 10s
  raftmark explain --system etcd \
      --targets 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379`,
		Args: wantArguments(0, 1, "explain takes one result directory, got %d arguments"),
		RunE: f.run,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&f.admins, "admin", nil, "admin addresses (host:port) of one or more nodes of a running cluster")
	f.login.bind(flags)
	flags.DurationVarP(&f.duration, "duration", "d", 5*time.Second, "how long to observe a cluster (with --system: 15s)")
	flags.StringVar(&f.system, "system", "", "diagnose another system from its metrics: etcd, or a system file")
	flags.StringSliceVar(&f.targets, "targets", nil, "with --system: each member's metrics endpoint (host:port or URL)")
	flags.BoolVar(&f.json, "json", false, "print the causes as JSON")
	flags.StringVar(&f.trace, "trace", "", "write the slowest requests to this file, as a trace for Perfetto")
	flags.StringVar(&f.save, "save", "", "write a cluster's observation to this file, which explain accepts as RESULT")
	return cmd
}

func (f *explainFlags) run(cmd *cobra.Command, args []string) error {
	var all []explained
	var err error
	switch {
	case f.system != "" || len(f.targets) > 0:
		if len(args)+len(f.admins) > 0 || f.trace != "" {
			return exit.Usage(errors.New("--system and --targets: cannot be combined with RESULT, --admin or --trace"))
		}
		if !cmd.Flags().Changed("duration") {
			f.duration = scrapeDefault
		}
		all, err = f.cluster(cmd)
	case (len(args) == 1) == (len(f.admins) > 0):
		return exit.Usage(errors.New("explain needs a result directory, --admin ADDRESS, or --system with --targets"))
	case len(args) == 0:
		all, err = f.cluster(cmd)
	case cmd.Flags().Changed("duration"):
		return exit.Usage(errors.New("--duration: applies only with --admin or --system"))
	case f.save != "":
		return exit.Usage(errors.New("--save: applies only with --admin or --system"))
	default:
		if all, err = explainResult(args[0]); err != nil {
			err = exit.Usage(err)
		}
	}
	if err != nil {
		return err
	}

	if f.trace != "" {
		if err := writeSlowest(cmd.Context(), f.trace, all); err != nil {
			return fmt.Errorf("--trace: %w", err)
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "trace: %s (open it at ui.perfetto.dev)\n", f.trace)
	}
	if len(f.admins) > 0 && !all[0].serving() {
		err = exit.Error{Code: exit.RunError}
	}
	if f.json {
		return cmp.Or(printCauses(cmd, all), err)
	}

	for i, e := range all {
		if i > 0 {
			fmt.Fprintln(cmd.OutOrStdout())
		}
		e.print(cmd.OutOrStdout())
	}
	return err
}

// serving reports whether an observed cluster completed a request, and still has a leader and a quorum.
func (e *explained) serving() bool {
	reason, _ := e.Reason()
	return len(e.recordings[0].Body) > 0 && reason.Code != diagnosis.NoQuorum && reason.Code != diagnosis.NoLeader
}

// observeNodes collects the telemetry of the cluster at --admin.
func (f *explainFlags) observeNodes(cmd *cobra.Command) (collect.Seen, error) {
	ports, err := f.login.resolve(f.admins)
	if err != nil {
		return collect.Seen{}, err
	}
	return collect.Cluster(cmd.Context(), ports.addresses, ports.credentials, f.duration)
}

func (f *explainFlags) cluster(cmd *cobra.Command) ([]explained, error) {
	if f.duration < observeMin || f.duration > observeMax {
		return nil, exit.Usage(fmt.Errorf("--duration: %v, want %v to %v", f.duration, observeMin, observeMax))
	}

	if len(f.admins) == 0 && f.login != (adminLogin{}) {
		return nil, exit.Usage(errors.New("--cacert and --admin-token-file need --admin"))
	}

	var seen collect.Seen
	var err error
	if len(f.admins) > 0 {
		seen, err = f.observeNodes(cmd)
	} else {
		seen.Recording, err = f.scrape(cmd.Context())
	}
	if err != nil && cmd.Context().Err() != nil {
		return nil, exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted")}
	}
	if err != nil {
		return nil, err
	}

	file := diagnosis.File{Recordings: []diagnosis.Recording{seen.Recording}, Settings: seen.Settings, Notes: seen.Notes}
	if f.save != "" {
		data, err := file.Encode()
		if err == nil {
			err = outfile.Write(cmd.Context(), f.save, data)
		}
		if err != nil {
			return nil, fmt.Errorf("--save: %w", err)
		}
	}

	if all := explainRecordings(file); len(all) > 0 {
		return all, nil
	}

	problem := fmt.Sprintf("the cluster has a leader and a quorum, but no write was committed and no read was served in "+
		"%v: explain --admin needs a cluster under load (see raftmark load)", f.duration)
	if seen.MissingLeader != 0 {
		problem = fmt.Sprintf("only followers responded: add the admin address of the leader, node %d, to --admin",
			seen.MissingLeader)
	}
	return nil, errors.New(strings.Join(append([]string{problem}, seen.Notes...), "\n"))
}

// explainRecordings diagnoses each arm of a telemetry file. It omits arms without findings.
func explainRecordings(file diagnosis.File) (all []explained) {
	byArm := map[string][]diagnosis.Recording{}
	for _, r := range file.Recordings {
		byArm[r.Arm] = append(byArm[r.Arm], r)
	}
	for _, arm := range slices.Sorted(maps.Keys(byArm)) {
		if d := diagnosis.Diagnose(byArm[arm]); len(d.Findings) > 0 {
			d.Advise(file.Settings)
			d.Notes = append(d.Notes, file.Notes...)
			all = append(all, explained{arm, d, byArm[arm]})
		}
	}
	return all
}

// explainSaved diagnoses a file that --save wrote.
func explainSaved(path string) ([]explained, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	file, err := diagnosis.Decode(data)
	if err != nil {
		return nil, fmt.Errorf("%s is neither a result directory nor a file of explain --save: %w", path, err)
	}
	if all := explainRecordings(file); len(all) > 0 {
		return all, nil
	}
	return nil, fmt.Errorf("%s has no requests to diagnose", path)
}

// explainOverview diagnoses a result of raftmark bench overview. It skips the scenario that has no network clients.
func explainOverview(dir string) (all []explained, err error) {
	index, err := overview.Read(dir)
	if err != nil {
		return nil, err
	}

	for _, part := range index.Listed() {
		if path := index.Find(dir, part); path != "" && part != overview.Batching {
			arms, partErr := explainResult(filepath.Join(dir, path))
			for _, e := range arms {
				e.arm = part + ", " + e.arm
				all = append(all, e)
			}
			err = errors.Join(err, partErr)
		}
	}

	if len(all) == 0 {
		return nil, cmp.Or(err, fmt.Errorf("%s: the overview has no part to explain", dir))
	}
	return all, nil
}

func explainResult(dir string) (all []explained, err error) {
	if info, err := os.Stat(dir); err == nil && info.Mode().IsRegular() {
		return explainSaved(dir)
	}
	if overview.Is(dir) {
		return explainOverview(dir)
	}

	r, err := result.Open(dir)
	if err != nil {
		return nil, err
	}

	recordings, err := diagnosis.Load(r)
	if err != nil {
		return nil, fmt.Errorf("open result %s: %w", dir, err)
	}

	for _, arm := range r.Summary.Arms {
		d := diagnosis.OfArm(r, &arm, recordings[arm.Name])
		if r.Summary.Has(arm.Name, result.SeverityInvalid) {
			d.Notes = append(d.Notes, "The measurement is INVALID: use the diagnosis to fix it, and do not quote its numbers.")
		}
		all = append(all, explained{arm.Name, d, recordings[arm.Name]})
	}

	if !slices.ContainsFunc(all, func(e explained) bool { return len(e.Findings) > 0 }) {
		return nil, fmt.Errorf("%s has no telemetry of writes: explain needs an open loop with network clients, such as "+
			"bench quick or bench throughput", dir)
	}
	return all, nil
}

func writeSlowest(ctx context.Context, path string, all []explained) error {
	var recordings []diagnosis.Recording
	for _, e := range all {
		recordings = append(recordings, e.recordings...)
	}
	var trace bytes.Buffer
	if err := diagnosis.Trace(&trace, recordings); err != nil {
		return err
	}
	return outfile.Write(ctx, path, trace.Bytes())
}

// printCauses prints the causes as JSON, and the notes to standard error.
func printCauses(cmd *cobra.Command, all []explained) error {
	type arm struct {
		Arm     string            `json:"arm"`
		Causes  []diagnosis.Cause `json:"causes"`
		Healthy bool              `json:"healthy,omitempty"`
	}

	var arms []arm
	for _, e := range all {
		arms = append(arms, arm{e.arm, e.Causes(), e.Healthy()})
		for _, note := range e.Notes {
			wrapLine(cmd.ErrOrStderr(), "note: ", e.arm+": "+note)
		}
	}

	encoder := json.NewEncoder(cmd.OutOrStdout())
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(arms)
}

// print writes the causes for each metric. It does not repeat advice.
func (e *explained) print(out io.Writer) {
	wrapLine(out, "", e.arm+": "+e.Headline())
	advised := map[string]bool{}
	for _, f := range e.Sections() {
		fmt.Fprintln(out)
		wrapLine(out, fmt.Sprintf("%-18s", f.Metric.Title()), f.Summary)
		for _, c := range f.Causes {
			share := fmt.Sprintf("%.0f%%", 100*c.Share)
			if f.Time == 0 && !c.Named {
				continue
			} else if f.Time == 0 {
				share = ""
			}
			wrapLine(out, fmt.Sprintf("  %4s  %-23s ", share, c.Subject()), c.Evidence)
			if c.Advice != "" && !advised[c.Advice] {
				advised[c.Advice] = true
				wrapLine(out, fmt.Sprintf("%32s", "advice: "), c.Advice)
			}
		}
	}

	if len(e.Notes) > 0 {
		fmt.Fprintln(out)
	}

	for _, note := range e.Notes {
		wrapLine(out, "note: ", note)
	}
}

// wrapLine writes text after a label, with a hanging indent and without control characters.
func wrapLine(out io.Writer, label, text string) {
	const width = 110
	text = strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
	lines := format.Lines(text, width-len(label))
	fmt.Fprintln(out, label+strings.Join(lines, "\n"+strings.Repeat(" ", len(label))))
}
