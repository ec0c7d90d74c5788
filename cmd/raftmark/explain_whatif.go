package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/analysis/whatif"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/format"
)

type whatIfFlags struct{ change, probe string }

// predicted is the --what-if output for one benchmarked configuration (arm): either a prediction or the reason why none
// can be made.
type predicted struct {
	Arm        string             `json:"arm"`
	Measured   *whatif.Baseline   `json:"measured,omitempty"`
	Prediction *whatif.Prediction `json:"prediction,omitempty"`
	ModelError *whatif.Accuracy   `json:"model_error,omitempty"`
	Refused    string             `json:"refused,omitempty"`
	Notes      []string           `json:"notes,omitempty"`
}

// withWhatIf adds --what-if to the explain command.
func withWhatIf(cmd *cobra.Command) *cobra.Command {
	var f whatIfFlags
	cmd.Long += `

With --what-if, it predicts the median latency for another disk or network instead, and prints the model's measured
error. It exits with 4 if it refuses an arm, for example beyond the rates and delays for which it was validated.`
	cmd.Example += "\n  raftmark explain results/20260101T120000Z-quick --what-if fsync=2ms,rtt=30ms"
	cmd.Flags().StringVar(&f.change, "what-if", "", "predict the median for fsync=DURATION, rtt=DURATION or both")
	cmd.Flags().StringVar(&f.probe, "probe", "", "with --what-if: the result of raftmark probe for the measured system")

	diagnose := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		changed := cmd.Flags().Changed
		switch {
		case !changed("what-if") && changed("probe"):
			return exit.Usage(errors.New("--probe: applies only with --what-if"))
		case !changed("what-if"):
			return diagnose(cmd, args)
		case len(args) != 1 ||
			slices.ContainsFunc([]string{"admin", "duration", "trace", "save", "system", "targets"}, changed):
			return exit.Usage(errors.New("--what-if: needs a result directory, and excludes --admin, --duration, --save, " +
				"--system, --targets and --trace"))
		}
		return f.run(cmd, args[0])
	}

	return cmd
}

func (f *whatIfFlags) run(cmd *cobra.Command, dir string) error {
	change, err := whatif.ParseChange(f.change)
	if err != nil {
		return exit.Usage(fmt.Errorf("--what-if: %w", err))
	}

	var probed *proberecord.Probe
	if f.probe != "" {
		if probed, err = proberecord.Open(f.probe); err != nil {
			return exit.Usage(fmt.Errorf("--probe: %w", err))
		}
	}
	if index, err := overview.Read(dir); err == nil && overview.Is(dir) { // use the lightly loaded scenario
		dir = filepath.Join(dir, cmp.Or(index.Find(dir, overview.Latency), index.Find(dir, overview.Standard)))
	}

	r, err := result.Open(dir)
	if err != nil {
		return exit.Usage(err)
	}

	validation, err := whatif.Published()
	if err != nil {
		return err
	}

	all := []predicted{}
	refused := false
	for i := range r.Summary.Arms {
		p := predicted{Arm: r.Summary.Arms[i].Name}
		if err := p.predict(r, &r.Summary.Arms[i], probed, change, validation.Accuracy()); err != nil {
			p.Refused = err.Error()
			refused = true
		}
		all = append(all, p)
	}

	if asJSON, _ := cmd.Flags().GetBool("json"); asJSON {
		err = writeJSON(cmd.OutOrStdout(), all)
	} else {
		for _, p := range all {
			p.print(cmd.OutOrStdout())
		}
	}
	if err == nil && refused {
		err = exit.Error{Code: exit.Inconclusive}
	}

	return err
}

func (p *predicted) predict(
	r *result.Result, arm *result.Arm, probed *proberecord.Probe, change whatif.Change, accuracy whatif.Accuracy,
) error {
	system := result.System{Name: scenario.SystemRaftmark}
	if described := analysis.SystemOf(&r.Manifest, arm); described.Name != "" {
		system = described
		p.Notes = append(p.Notes, "The error was measured only on raftmark's own nodes. This system's in-flight window "+
			"and batch limits are unknown, and the prediction assumes that they are not reached.")
	}

	path, err := writePath(r, system, probed)
	if err != nil {
		return err
	}

	b, err := whatif.BaselineOf(r, arm, path)
	if err != nil {
		return err
	}
	if system.File != "" && probed.Nodes == 1 && b.Nodes > 1 {
		return fmt.Errorf("the probe had 1 node and no round trips, but the arm has %d nodes", b.Nodes)
	}

	p.Measured = &b
	if r.Summary.Has(arm.Name, result.SeverityInvalid) {
		p.Notes = append(p.Notes, "The measurement is INVALID: do not quote its numbers or a prediction from them.")
	}
	if err := accuracy.Check(b, change.Apply(b.Hardware)); err != nil {
		return err
	}

	prediction, err := whatif.Predict(b, change.Apply(b.Hardware))
	if err != nil {
		return err
	}
	p.Prediction = &prediction
	p.ModelError = &accuracy
	p.Notes = append(p.Notes, "The prediction assumes the same rate, the same link to the clients, and election timeouts "+
		"that suit the new round trip.")
	return nil
}

// writePath returns the critical path of a write. The path is hard-coded for raftmark's own nodes. For other systems,
// it comes from a result of raftmark probe.
func writePath(r *result.Result, system result.System, probed *proberecord.Probe) (whatif.Path, error) {
	if system.File == "" && probed != nil {
		return whatif.Path{}, errors.New("--probe must be left out: the path of raftmark's own nodes is built in")
	}
	if system.File == "" {
		return whatif.Raftmark(), nil
	}
	if probed == nil || probed.System != system.Name {
		return whatif.Path{}, fmt.Errorf("--probe must name a result of raftmark probe for the system %s", system.Name)
	}

	vars := maps.Clone(system.Vars) // if the system file is unreadable, compare only the probe's variables
	if text, err := result.ReadFile(filepath.Join(r.Dir, filepath.Base(system.File))); err == nil {
		if file, err := systemfile.Parse(system.File, text); err == nil {
			vars = file.Vars()
		}
	}

	for _, name := range slices.Sorted(maps.Keys(system.Vars)) {
		value, set := probed.Vars[name]
		if !set {
			value = vars[name]
		}
		if value != system.Vars[name] {
			return whatif.Path{}, fmt.Errorf("the probe has %s=%s, but the arm has %s", name, value, system.Vars[name])
		}
	}
	return whatif.PathOf(probed)
}

func (p *predicted) print(out io.Writer) {
	line := func(label, format string, args ...any) {
		wrapLine(out, fmt.Sprintf("  %-13s", label), fmt.Sprintf(format, args...))
	}
	d := format.Duration
	if to := p.Prediction; to == nil {
		wrapLine(out, "", p.Arm+": no prediction: "+p.Refused+".")
	} else {
		wrapLine(out, "", fmt.Sprintf("%s: the median would be about %s with an fsync of %s and a round trip of %s.", p.Arm,
			d(to.MedianUs), d(to.FsyncUs), d(to.RTTUs)))
		line("parts", "%s of fsyncs and round trips in series, %s behind fsyncs in progress, %s of other work", d(to.PathUs),
			d(to.QueueUs), d(to.OtherUs))
		line("model error", "%v", p.ModelError)
	}

	if b := p.Measured; b != nil {
		line("measured", "%s at %.0f writes per second, with an fsync of %s and a round trip of %s", d(b.MedianUs),
			b.WritesPerS, d(b.FsyncUs), d(b.RTTUs))
	}

	for _, note := range p.Notes {
		line("note", "%s", note)
	}
}
