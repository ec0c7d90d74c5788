package live

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/system/collect"
	"github.com/raftmark/raftmark/internal/await"
)

// Diagnose observes a cluster for a duration and shows the diagnosis. It does nothing unless a browser is watching.
func (b *Board) Diagnose(ctx context.Context, c *cluster.Cluster, duration time.Duration) {
	if !b.watched() {
		return
	}

	var sources []collect.Source
	var config map[string]any
	for _, n := range c.Nodes() {
		source := collect.Admin(n.AdminClient(), n.AdminAddr())
		source.Clock = n.Clock()
		sources = append(sources, source)
		if text, err := json.Marshal(n.Config()); err == nil {
			_ = json.Unmarshal(text, &config) // without the settings, the advice assumes the defaults
		}
	}

	collector := collect.Start(ctx, sources)
	o := diagnosis.Observation{From: c.Now()}
	err := await.Pause(ctx, duration)
	o.To = c.Now()
	collector.Stop()
	if err != nil {
		return
	}

	o.Journals = collector.Journals()
	d := diagnosis.Diagnose([]diagnosis.Recording{diagnosis.Digest(o)})
	d.Advise(diagnosis.SettingsOf(config))
	lines := []string{d.Headline()}
	if cause, ok := d.Reason(); ok {
		lines = append(lines, cause.Evidence, cause.Advice)
	}

	now := int(b.now().Seconds())
	lines = append(lines, fmt.Sprintf("Measured inside the nodes, over the %v before %d:%02d.", duration, now/60, now%60))
	b.change(func(s *state) { s.Diagnosis = lines })
}
