package turns

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// signalLog records the signals to several clusters, with the milliseconds since its start.
type signalLog struct {
	began time.Time

	mu      sync.Mutex
	entries []string
}

type loggedCluster struct {
	log  *signalLog
	name string
}

func (c loggedCluster) Pause()                  { c.note("pause") }
func (c loggedCluster) Resume()                 { c.note("resume") }
func (c loggedCluster) PauseMax() time.Duration { return 700 * time.Millisecond }

func (c loggedCluster) note(signal string) {
	c.log.mu.Lock()
	defer c.log.mu.Unlock()
	c.log.entries = append(c.log.entries, fmt.Sprint(time.Since(c.log.began).Milliseconds(), " ", signal, " ", c.name))
}

func TestWaitingClustersArePaused(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		turns  []int
		length time.Duration
		want   []string
	}{
		"one runs at a time": {
			turns:  []int{0, 1, 1},
			length: 100 * ms,
			want:   []string{"0 pause b", "100 pause a", "100 resume b", "300 resume a"},
		},
		"a long wait has keep-alives": {
			turns:  []int{0},
			length: 1500 * ms,
			want:   []string{"0 pause b", "700 resume b", "720 pause b", "1420 resume b", "1440 pause b", "1500 resume b"},
		},
		"the wait ends during a keep-alive": {
			turns:  []int{0},
			length: 710 * ms,
			want:   []string{"0 pause b", "700 resume b"},
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			log := &signalLog{began: time.Now()}
			w := NewWaiting([]Pausable{loggedCluster{log, "a"}, loggedCluster{log, "b"}})
			for _, cluster := range c.turns {
				w.RunOnly(cluster)
				<-time.After(c.length)
			}
			w.ResumeAll()
			w.ResumeAll()

			if !slices.Equal(log.entries, c.want) {
				t.Errorf("%s: got %q, want %q", name, log.entries, c.want)
			}
		})
	}
}
