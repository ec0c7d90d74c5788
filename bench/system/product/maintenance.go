package product

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/await"
)

// Maintainer is a [Cluster] with maintenance tasks, such as a compaction or a snapshot.
type Maintainer interface {
	// Maintain sends the requests of a task once, and stops at the first failure.
	Maintain(ctx context.Context, task string, leader Node) error
}

// Task is a maintenance task and its period.
type Task struct {
	Name  string
	Every time.Duration
}

// TaskEveryMin is the minimum period of a task.
const TaskEveryMin = 100 * time.Millisecond

// ParseTasks parses a list such as "compact:10s+snapshot:1m". "" and "none" are the empty list.
func ParseTasks(text string) (tasks []Task, ok bool) {
	if text == "" || text == "none" {
		return nil, true
	}
	for item := range strings.SplitSeq(text, "+") {
		name, period, _ := strings.Cut(strings.TrimSpace(item), ":")
		every, err := time.ParseDuration(strings.TrimSpace(period))
		if err != nil || every < TaskEveryMin || name == "" ||
			slices.ContainsFunc(tasks, func(t Task) bool { return t.Name == name }) {
			return nil, false
		}
		tasks = append(tasks, Task{name, every})
	}
	return tasks, true
}

// CheckTasks returns an error if a list in the format of [ParseTasks] names a task that the product lacks.
func (p Product) CheckTasks(text string) error {
	tasks, _ := ParseTasks(text)
	for _, t := range tasks {
		if !slices.Contains(p.Maintenance, t.Name) {
			return fmt.Errorf("load.maintenance names %.60q: must be a task under maintenance in system %s, which has %q",
				t.Name, p.Name, p.Maintenance)
		}
	}
	return nil
}

// Attempt is one execution of a task.
type Attempt struct {
	Task     string
	From, To time.Duration
	Err      error
}

// RunTasks calls do for each task after half of its period, and then once per period. It skips the starts that a long
// attempt has missed. stop waits for the attempts in progress, and returns all attempts by task and time.
func RunTasks(
	ctx context.Context, tasks []Task, now func() time.Duration, do func(ctx context.Context, task string) error,
) (stop func() []Attempt) {
	attempts, began := make([][]Attempt, len(tasks)), now()
	waiting, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	for i, t := range tasks {
		all.Go(func() {
			for next := began + t.Every/2; await.Pause(waiting, next-now()) == nil; {
				a := Attempt{Task: t.Name, From: now()}
				a.Err = do(ctx, t.Name)
				a.To = now()
				attempts[i] = append(attempts[i], a)
				next += (1 + (a.To-next)/t.Every) * t.Every
			}
		})
	}

	return func() []Attempt {
		cancel()
		all.Wait()
		return slices.Concat(attempts...)
	}
}
