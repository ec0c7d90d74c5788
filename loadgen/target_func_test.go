package loadgen

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// noTimestampsTarget is a target that sets no timestamps.
type noTimestampsTarget struct{}

func (noTimestampsTarget) Submit(op *Op, done func(*Op)) {
	time.AfterFunc(2*time.Millisecond, func() { done(op) })
}
func (noTimestampsTarget) Close() error { return nil }

func TestGeneratorFillsInMissingTimestamps(t *testing.T) {
	h := NewHistograms()
	opts := Options{Rate: 500, Duration: 100 * time.Millisecond, Workload: Workload{Keys: 5, Preload: true}}
	g, err := New(opts, noTimestampsTarget{}, h)
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	s := h.Stats()
	for name, q := range map[string]Quantiles{"response": s.ResponseUs, "service": s.ServiceUs} {
		if minimum, ok := q.At(0); !ok || minimum < 2000 || minimum > 1e6 {
			t.Errorf("minimum %s time: got %v, want 2 ms or a little more", name, q)
		}
	}
	if s.Negative > 0 || s.OK == 0 {
		t.Errorf("got %v, want successful operations and no negative latency", s)
	}

	var reads []*Op
	recorder := recorderFunc(func(op *Op) { reads = append(reads, op) })
	if err := ReadBack(t.Context(), noTimestampsTarget{}, []string{"a"}, 0, time.Second, Clock{}, recorder); err != nil {
		t.Fatal(err)
	}
	if serviceTime := reads[0].Done - reads[0].Sent; serviceTime < 2*time.Millisecond || serviceTime > time.Minute {
		t.Errorf("ReadBack: got a service time of %v, want 2 ms or a little more", serviceTime)
	}
}

func TestTargetFuncOutcomes(t *testing.T) {
	for _, c := range []struct {
		name string
		f    func(context.Context, *Op) error
		want Outcome
	}{
		{"no error", func(context.Context, *Op) error { return nil }, OK},
		{"error", func(context.Context, *Op) error { return errors.New("broken") }, Unknown},
		{"error after setting the outcome to Failed", func(_ context.Context, op *Op) error {
			op.Outcome = Failed
			return errors.New("refused")
		}, Failed},
		{"deadline exceeded", func(ctx context.Context, _ *Op) error { <-ctx.Done(); return ctx.Err() }, Unknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			target := TargetFunc(c.f)
			completed := make(chan *Op, 1)
			target.Submit(&Op{Dispatched: time.Hour, Deadline: time.Hour + 20*time.Millisecond},
				func(op *Op) { completed <- op })
			if op := <-completed; op.Outcome != c.want || (op.Err == nil) != (c.want == OK) || op.Attempts != 1 {
				t.Errorf("got outcome %v and error %v after %d attempts, want %v after 1 attempt", op.Outcome, op.Err, op.Attempts,
					c.want)
			}
			if err := target.Close(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestTargetFuncCloseCancelsCalls(t *testing.T) {
	called := make(chan struct{})
	target := TargetFunc(func(ctx context.Context, _ *Op) error { close(called); <-ctx.Done(); return ctx.Err() })
	completed := make(chan *Op, 1)
	target.Submit(&Op{Deadline: time.Hour}, func(op *Op) { completed <- op })
	<-called
	if err := target.Close(); err != nil {
		t.Error(err)
	}
	if op := <-completed; op.Outcome != Unknown || !errors.Is(op.Err, context.Canceled) {
		t.Errorf("got outcome %v and error %v, want Unknown and context.Canceled", op.Outcome, op.Err)
	}
}

func TestStatsStringIncludesReasons(t *testing.T) {
	got := fmt.Sprint(Stats{Reasons: &[]Reason{{Outcome: "failed", Text: "no", N: 3}}})
	want := `"text":"no"`
	if !strings.Contains(got, want) {
		t.Errorf("got %s, want it to contain %s", got, want)
	}
}
