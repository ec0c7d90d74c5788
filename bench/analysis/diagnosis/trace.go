package diagnosis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// traceEvent is an event of the Chrome trace-event format.
type traceEvent struct {
	Name     string         `json:"name"`
	Phase    string         `json:"ph"`
	Time     Micros         `json:"ts"`
	Duration Micros         `json:"dur,omitempty"`
	Process  int            `json:"pid"`
	Thread   int            `json:"tid"`
	Args     map[string]any `json:"args,omitempty"`
}

// tracer builds a trace and assigns its process and thread IDs. Events on the same thread never overlap.
type tracer struct {
	events    []traceEvent
	processes map[string]int
	threads   map[[2]string]int
	prefix    string // identifies the recording in process names
	origin    Micros
}

// Trace writes the slowest requests of the recordings in the Chrome trace-event format, which Perfetto opens. Each node
// is a process, with one thread per request and one per kind of disturbance.
func Trace(w io.Writer, recordings []Recording) error {
	t := &tracer{events: []traceEvent{}, processes: map[string]int{}, threads: map[[2]string]int{}}
	for i := range recordings {
		r := &recordings[i]
		t.prefix = ""
		t.origin = r.From
		if len(recordings) > 1 {
			t.prefix = fmt.Sprintf("%s run %d%s: ", r.Arm, r.Run, map[bool]string{true: " limit"}[r.Limit])
		}
		for _, s := range r.Spans {
			t.origin = min(t.origin, s.From)
		}
		for rank := range r.Slowest {
			t.request(rank+1, &r.Slowest[rank])
		}
		t.spans(r)
	}

	return json.NewEncoder(w).Encode(map[string]any{"traceEvents": t.events, "displayTimeUnit": "ms"})
}

func (t *tracer) slice(node uint64, thread, name string, from, to Micros, args map[string]any) {
	process := t.prefix + "client"
	if node != 0 {
		process = fmt.Sprintf("%snode %d", t.prefix, node)
	}

	named := func(what, name string, pid, tid int) {
		t.events = append(t.events,
			traceEvent{Name: what, Phase: "M", Process: pid, Thread: tid, Args: map[string]any{"name": name}})
	}
	next := func() int { return len(t.processes) + len(t.threads) + 1 }
	if t.processes[process] == 0 {
		t.processes[process] = next()
		named("process_name", process, t.processes[process], 0)
	}

	pid := t.processes[process]
	key := [2]string{process, thread}
	if t.threads[key] == 0 {
		t.threads[key] = next()
		named("thread_name", thread, pid, t.threads[key])
	}
	t.events = append(t.events, traceEvent{name, "X", from - t.origin, max(1, to-from), pid, t.threads[key], args})
}

// request adds a request's critical path to the client's process, and each node's stages to that node's process.
func (t *tracer) request(rank int, r *Request) {
	thread := fmt.Sprintf("request %02d (%v)", rank, r.latency())
	for _, s := range criticalPath(r) {
		t.slice(0, thread, s.stage.String(), s.from, s.to, map[string]any{"node": cmp.Or(s.node, s.peer)})
	}

	m := r.Commit
	if m == nil {
		return
	}

	add := func(node uint64, c cursor) {
		for _, s := range c.segments {
			t.slice(node, thread, s.stage.String(), s.from, s.to, map[string]any{"term": m.Term, "index": m.Index})
		}
	}

	c := cursor{at: m.Proposed, end: m.Apply.To}
	c.until(m.Batched, map[bool]stage{false: handoff, true: held}[m.Held], m.Leader, m.Leader)
	if m.syncedFirst() { // otherwise the log write would overlap the apply stage
		c.work(m.Write, m.Leader, writeQueue, write)
	}

	c.at = max(c.at, m.Committed)
	c.work(m.Apply, m.Leader, applyQueue, apply)
	add(m.Leader, c)
	for i := range m.Paths {
		p := &m.Paths[i]
		c := cursor{at: m.Batched, end: p.Acked}
		c.until(p.Released, windowWait, m.Leader, p.Node)
		c.at = max(c.at, p.Sent)
		c.roundTrip(m.Leader, p)
		add(p.Node, c)
	}
}

// spans adds the disturbances, such as GC or snapshots, that overlap the slowest requests.
func (t *tracer) spans(r *Recording) {
	ends := map[spanKey]Micros{}
	for _, s := range r.Spans {
		key := spanKey{s.Kind, s.Node}
		if s.Kind == telemetry.CPUTime || s.To <= ends[key] ||
			!slices.ContainsFunc(r.Slowest, func(q Request) bool { return s.From < q.Done && s.To > q.Intended }) {
			continue
		}
		name := string(s.Kind)
		if s.Kind == telemetry.Retransmits {
			name += fmt.Sprintf(": %d", s.Amount)
		} else if s.Amount > 0 {
			name += ": " + Micros(s.Amount).String()
		}
		t.slice(s.Node, string(s.Kind), name, max(s.From, ends[key]), s.To, nil)
		ends[key] = s.To
	}
}
