package main

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/system/scrape"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/exit"
)

// scrapeDefault is the default of --duration with --system. Metrics need more time than traces of requests.
const scrapeDefault = 15 * time.Second

// scrape observes the Prometheus endpoints of --targets.
func (f *explainFlags) scrape(ctx context.Context) (r diagnosis.Recording, err error) {
	if f.system == "" || len(f.targets) == 0 {
		return r, exit.Usage(errors.New("--system and --targets need each other, as in --system etcd --targets HOST:2379"))
	}
	file, err := systemfile.Load(f.system)
	if err != nil {
		return r, exit.Usage(err)
	}
	source, release, err := file.AttachMetrics(f.targets)
	if err != nil {
		return r, exit.Usage(secrets(f.targets, f.system).Error(err))
	}
	r.Arm = file.Name
	r.Metrics, err = scrape.Observe(ctx, source, f.duration)
	return r, errors.Join(err, release())
}
