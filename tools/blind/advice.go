package main

import (
	"context"
	"maps"
	"path/filepath"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/result"
)

// advice is the test of the settings that a diagnosis advised.
type advice struct {
	Settings      map[string]int64 // without the planted settings; empty if the advice only undoes the plant
	Before, After time.Duration    // the clients' latency at the quantile that the diagnosis named
}

// advisedSettings returns the settings that are advised for a result's main cause, without the planted ones. They are
// nil if none is advised. It calls the library, because the JSON output has the advice only as text.
func advisedSettings(dir string, planted map[string]int64) (settings map[string]int64, forTail bool, err error) {
	recordings, err := diagnosis.Read(filepath.Join(dir, result.TelemetryFile))
	d := diagnosis.Diagnose(recordings)
	d.Advise(planted)
	named := d.Reasons()
	if len(named) == 0 || len(named[0].Changes) == 0 {
		return nil, false, err
	}
	settings = map[string]int64{}
	for _, change := range named[0].Changes {
		if _, undoes := planted[change.Key]; !undoes {
			settings[change.Key] = change.To
		}
	}
	return settings, named[0].Metric == diagnosis.Tail, err
}

// followAdvice repeats a benchmark with the advised settings, and with the plant still in place.
func (h harness) followAdvice(ctx context.Context, r *run, dir string) error {
	settings, forTail, err := advisedSettings(filepath.Join(dir, inputName), r.Plant.settings())
	if settings != nil {
		r.Advice = &advice{Settings: settings}
	}
	if len(settings) == 0 {
		return err
	}

	again := run{Plant: r.Plant}
	again.Plant.Settings = r.Plant.settings()
	maps.Copy(again.Plant.Settings, settings)
	err = h.measure(ctx, &again, filepath.Join(dir, "advised"))
	r.Advice.Before = r.Client.P50
	r.Advice.After = again.Client.P50
	if forTail {
		r.Advice.Before = r.Client.P99
		r.Advice.After = again.Client.P99
	}

	return err
}
