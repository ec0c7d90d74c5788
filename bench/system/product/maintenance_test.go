package product

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func FuzzParseTasks(f *testing.F) {
	// Each seed input maps to its number of tasks, or to -1 if it is invalid.
	for text, want := range map[string]int{
		"":             0,
		"none":         0,
		"a:1s":         1,
		"a: 1s + b:1m": 2,
		"a":            -1,
		":1s":          -1,
		"a:0s":         -1,
		"a:1s+a:2s":    -1,
		"a:1s+":        -1,
	} {
		if tasks, ok := ParseTasks(text); ok != (want >= 0) || len(tasks) != max(0, want) {
			f.Errorf("%q: got tasks %v and ok = %v, want %d tasks", text, tasks, ok, want)
		}
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		tasks, _ := ParseTasks(text)
		if slices.ContainsFunc(tasks, func(t Task) bool { return t.Every < TaskEveryMin }) {
			t.Errorf("got tasks %v, want no interval below TaskEveryMin", tasks)
		}
		if err := (Product{}).CheckTasks(text); (err != nil) != (len(tasks) > 0) {
			t.Errorf("CheckTasks: got %v for the tasks %v, "+
				"want an error for a nonempty list, because this product supports no tasks",
				err, tasks)
		}
	})
}

// The task is due every 2 s but takes 3 s, so every other start is skipped. stop waits for the running attempt.
func TestRunTasksSkipsMissedStartsAndWaitsForRunningTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const s = time.Second
		began := time.Now()
		stop := RunTasks(t.Context(), []Task{{"slow", 2 * s}}, func() time.Duration { return time.Since(began) },
			func(ctx context.Context, _ string) error { <-time.After(3 * s); return ctx.Err() })
		<-time.After(6 * s)
		if got, want := stop(), []Attempt{{"slow", s, 4 * s, nil}, {"slow", 5 * s, 8 * s, nil}}; !slices.Equal(got, want) {
			t.Errorf("got attempts %v, want %v", got, want)
		}
	})
}
