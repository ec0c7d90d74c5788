package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/internal/agent"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/redact"
)

// job is the serialized experiment that is sent to the load host, which runs the load generator.
type job struct {
	Scenario      string            `json:"scenario"`
	Hosts         []string          `json:"hosts"`
	LoadHost      string            `json:"load_host"`
	Insecure      bool              `json:"insecure,omitempty"`
	Dir           string            `json:"dir"`
	Command       []string          `json:"command"`
	Labels        map[string]string `json:"labels"`
	CalibrateEach time.Duration     `json:"calibrate_each"`
	Systems       carriedSystems    `json:"systems,omitzero"`
}

// reachLoadHost starts an agent on the load host.
func (o Options) reachLoadHost(ctx context.Context) (*agent.Client, error) {
	where, err := hosts.Parse([]string{o.LoadHost})
	if err != nil {
		return nil, err
	}

	clients, err := agent.ReachAll(ctx, where, o.agentOptions())
	if err != nil {
		return nil, err
	}
	return clients[0], nil
}

// runOnLoadHost runs the experiment on the load host and downloads its provisional results and its final one.
func (o Options) runOnLoadHost(ctx context.Context, systems descriptions, secrets redact.Redactor) (Outcome, error) {
	text, err := scenario.Marshal(o.Scenario)
	if err != nil {
		return Outcome{}, err
	}

	if _, err := result.Create(o.Dir); err != nil { // fail now, not after hours of measuring
		return Outcome{}, err
	}
	data := filepath.Join(o.Dir, experiment.DataDirName)
	defer func() { _ = os.Remove(o.Dir) }() // succeeds only if nothing was downloaded
	defer func() { _ = os.Remove(data) }()  // a provisional result has this directory, even if it is empty

	there, err := o.reachLoadHost(ctx)
	if err != nil {
		return Outcome{}, err
	}
	defer there.Close()

	carried, err := systems.carry(ctx, there)
	if err != nil {
		return Outcome{}, err
	}

	far := path.Join(there.Hello().Dir, "result")
	reach := o.agentOptions()
	reach.Mirror = func() error { // an incomplete copy changes nothing
		return atomicfile.ReplaceFiles(o.Dir, func(fresh string) error { return there.ReadDirectory(far, fresh) })
	}

	answer, err := there.Carry(ctx, []string{program.Carried}, job{
		Scenario:      string(text),
		Hosts:         o.Hosts,
		LoadHost:      there.Name(),
		Insecure:      o.Insecure,
		Dir:           far,
		Command:       o.Command,
		Labels:        o.Labels,
		CalibrateEach: o.CalibrateEach,
		Systems:       carried,
	}, reach, func(text json.RawMessage) {
		var u Update
		if json.Unmarshal(text, &u) == nil && o.Report != nil {
			o.Report(u)
		}
	})

	var ended carriedOutcome
	if err == nil {
		err = json.Unmarshal(answer, &ended)
	}
	if err == nil && ended.Outcome.Dir != "" {
		ended.Outcome.Dir = o.Dir
		if err = reach.Mirror(); err != nil {
			err = fmt.Errorf("copy the final result: %w", err)
		}
	}
	if err != nil && there.Keep() == nil {
		err = fmt.Errorf("%w; the partial result stays in %s:%s", err, there.Name(), there.Hello().Dir)
	}

	localPaths := strings.NewReplacer(far, o.Dir, there.NodeHost().Mirror("/"), "")
	failed := ended.failure(there.Name(), localPaths)
	if ended.Outcome.DataDir != "" {
		ended.Outcome.DataDir = data
	}
	if err != nil {
		return o.endMirror(ctx, ended.Outcome, secrets.Error(errors.Join(failed, err)))
	}
	return ended.Outcome, failed
}

// endMirror turns the last provisional result that was copied from the load host, if any, into a failed one. If only
// the final copy has failed, outcome is the one that the load host reported, and its violations are kept.
func (o Options) endMirror(ctx context.Context, outcome Outcome, failed error) (Outcome, error) {
	outcome.DataDir = "" // it was not copied
	r, err := result.Open(o.Dir)
	if errors.Is(err, result.ErrNotResult) { // the first run had not begun
		return outcome, failed
	}
	if err != nil {
		return outcome, errors.Join(failed, err)
	}

	r.Manifest.Interrupted = outcome.Interrupted || ctx.Err() != nil
	r.Manifest.Finished = time.Now().UTC()
	for i, f := range r.Summary.Findings {
		if f.Code == finding.Unfinished {
			r.Summary.Findings[i].Code = finding.EndedEarly
			r.Summary.Findings[i].Values = finding.Values{finding.Detail: failed}
		}
	}
	if final := outcome.Summary; final.Verdict == result.VerdictUnsafe {
		r.Summary.Verdict = result.VerdictUnsafe
		violations := slices.DeleteFunc(final.Findings, func(f result.Finding) bool { return !experiment.Unsafe(f) })
		r.Summary.Findings = append(violations, slices.DeleteFunc(r.Summary.Findings, experiment.Unsafe)...)
		for i := range min(len(final.Arms), len(r.Summary.Arms)) {
			r.Summary.Arms[i].Safety = final.Arms[i].Safety
		}
	}
	for i := range r.Summary.Arms {
		r.Summary.Arms[i].Validity = []string{}
	}
	r.Summary.FillFindings()

	err = atomicfile.ReplaceFiles(o.Dir, func(fresh string) error {
		w, err := result.Create(fresh)
		if err != nil {
			return err
		}
		return errors.Join(w.WriteManifest(r.Manifest), w.WriteTrials(r.Trials), w.WriteSummary(r.Summary),
			w.WriteCI(r.Summary, analysis.Tabulate(r)))
	})
	outcome = Outcome{Dir: o.Dir, Summary: r.Summary, Interrupted: r.Manifest.Interrupted, HostData: outcome.HostData}
	return outcome, errors.Join(failed, err)
}

// ServeCarried runs an experiment that another host has delegated to this one; see Options.LoadHost. It communicates
// with the initiating benchmark process over standard input and output.
func ServeCarried() error {
	conn, err := agent.Standard()
	if err != nil {
		return err
	}

	var j job
	return agent.Carried(conn, &j, func(ctx context.Context, reach agent.Options, report func(any)) (any, error) {
		s, err := scenario.Parse("the scenario", []byte(j.Scenario))
		if err != nil {
			return nil, fmt.Errorf("read the scenario: %w", err)
		}

		for name, value := range j.Systems.Env {
			if err := os.Setenv(name, value); err != nil {
				return nil, fmt.Errorf("set %s: %w", name, err)
			}
		}

		reach.CarriedLocally = j.LoadHost == agent.Local
		outcome, err := Run(ctx, Options{
			SystemFiles:   j.Systems.Files,
			Scenario:      s,
			Dir:           j.Dir,
			Hosts:         j.Hosts,
			Insecure:      j.Insecure,
			Executable:    reach.Program,
			Command:       j.Command,
			Labels:        j.Labels,
			CalibrateEach: j.CalibrateEach,
			Report:        func(u Update) { report(u) },
			reach:         &reach,
			clientsOn:     j.LoadHost,
		})
		return newCarriedOutcome(outcome, err), nil
	})
}
