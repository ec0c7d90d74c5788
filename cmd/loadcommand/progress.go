package loadcommand

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/cmd/internal/statusline"
	"github.com/raftmark/raftmark/loadgen"
)

// startLoadProgress shows the run's progress once per second until stop is called.
func startLoadProgress(f *loadFlags, g *loadgen.Generator, target Target, w io.Writer) (stop func()) {
	if f.quiet {
		return func() {}
	}

	show, end := loadProgressShow(f.progress, g, w)
	stopped := make(chan struct{})
	var work sync.WaitGroup
	work.Go(func() {
		ticker := time.NewTicker(time.Second)
		defer ticker.Stop()
		for {
			select {
			case <-stopped:
				end()
				return
			case <-ticker.C:
				show(g.Counters(), target.Leader())
			}
		}
	})

	return func() {
		close(stopped)
		work.Wait()
	}
}

// loadProgressShow returns two functions: show prints one progress update, and end clears the status line.
func loadProgressShow(mode string, g *loadgen.Generator, w io.Writer) (
	show func(c loadgen.Counters, leader string), end func(),
) {
	if mode == "json" {
		encoder := json.NewEncoder(w)
		return func(c loadgen.Counters, leader string) {
			_ = encoder.Encode(struct { // a failed progress write does not stop the run
				loadgen.Counters
				Leader string `json:"leader"`
			}{c, leader})
		}, func() {}
	}

	of := ""
	o := g.Options()
	if o.Duration > 0 {
		of = fmt.Sprintf(" of %v", o.Warmup+o.Duration)
	}

	line := statusline.New(w, mode == "plain")
	return func(c loadgen.Counters, leader string) {
		if c.Preload.Active {
			line.Show(preloadProgressLine(c.Preload, leader))
			return
		}
		line.Show(fmt.Sprintf("%4.0fs%s  %s", c.At.Seconds(), of, loadProgressLine(c, leader)))
	}, line.Clear
}

// preloadProgressLine formats a progress update of the preload, whose time is not part of the planned duration.
func preloadProgressLine(p loadgen.PreloadProgress, leader string) string {
	line := fmt.Sprintf("%4.0fs  preload  %v", p.Took.Seconds(), p)
	if p.Left > 0 {
		line += fmt.Sprintf("  %v left", max(time.Second, p.Left.Round(time.Second)))
	}
	return line + "  leader " + cmp.Or(leader, "none")
}

// loadProgressLine formats a progress update. The most important fields come first, because a narrow terminal truncates
// the line.
func loadProgressLine(c loadgen.Counters, leader string) string {
	phase := ""
	if c.Warmup {
		phase = "warm-up  "
	}

	var line strings.Builder
	fmt.Fprintf(&line, "%s%d/s  p50 %s  p99 %s", phase, c.LastPerS, orDash(c.LastP50), orDash(c.LastP99))
	for _, other := range []struct {
		name string
		n    int64
	}{{"failed", c.Failed}, {"unknown", c.Unknown}, {"shed", c.Shed}} {
		if other.n > 0 {
			fmt.Fprintf(&line, "  %s %d", other.name, other.n)
		}
	}

	leader = cmp.Or(leader, "none")
	return line.String() + fmt.Sprintf("  in flight %d  ok %d of %d  leader %s", c.InFlight, c.OK, c.Offered, leader)
}

func orDash(d time.Duration) string {
	if d == 0 {
		return "-"
	}
	us := float64(d.Microseconds())
	return latency(&us)
}
