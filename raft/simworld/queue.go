package simworld

import "time"

// Queue is a priority queue of events by virtual time, implemented as a 4-ary heap.
type Queue[T any] struct {
	events []event[T]
	seq    uint64
}

type event[T any] struct {
	at   time.Duration
	seq  uint64 // breaks ties in insertion order
	what T
}

func (e *event[T]) before(o *event[T]) bool { return e.at < o.at || (e.at == o.at && e.seq < o.seq) }

// Push schedules an event.
func (q *Queue[T]) Push(at time.Duration, what T) {
	q.seq++
	e := event[T]{at, q.seq, what}
	q.events = append(q.events, e)
	i := len(q.events) - 1
	for i > 0 {
		parent := (i - 1) / 4
		if !e.before(&q.events[parent]) {
			break
		}
		q.events[i] = q.events[parent]
		i = parent
	}
	q.events[i] = e
}

// Next returns the time of the next event, and whether there is one.
func (q *Queue[T]) Next() (time.Duration, bool) {
	if len(q.events) == 0 {
		return 0, false
	}
	return q.events[0].at, true
}

// Pop removes and returns the next event. The queue must not be empty.
func (q *Queue[T]) Pop() (time.Duration, T) {
	top := q.events[0]
	n := len(q.events) - 1
	last := q.events[n]
	q.events[n] = event[T]{}
	q.events = q.events[:n]

	if n == 0 {
		return top.at, top.what
	}

	i := 0
	for {
		least := 4*i + 1
		if least >= n {
			break
		}
		for child := least + 1; child < min(4*i+5, n); child++ {
			if q.events[child].before(&q.events[least]) {
				least = child
			}
		}
		if !q.events[least].before(&last) {
			break
		}
		q.events[i] = q.events[least]
		i = least
	}

	q.events[i] = last
	return top.at, top.what
}
