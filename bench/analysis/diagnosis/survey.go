package diagnosis

import (
	"cmp"
	"slices"
	"sort"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// This file extracts from a timeline what the critical path of a write does not show: reads, pauses, links and members.

const (
	messagesMax = 100 // per link
	silencesMax = 500 // per node
	// silenceMin is the minimum length of a [Silent] span. Shorter ones are normal on a shared host.
	silenceMin Micros = 15_000
	// absenceMin is how long a member must have acknowledged nothing to count as down.
	absenceMin Micros = 1_000_000
)

// within returns the marks that end in an interval.
func within(marks []mark, from, to Micros) []mark {
	marks = endingAfter(marks, from)
	return marks[:len(marks)-len(endingAfter(marks, to))]
}

// quantileOf returns the q-quantile of a property of the elements, or zero if there are none.
func quantileOf[E any, V cmp.Ordered](all []E, q float64, of func(E) V) (value V) {
	values := make([]V, len(all))
	for i, e := range all {
		values[i] = of(e)
	}
	slices.Sort(values)
	if len(values) > 0 {
		value = values[min(len(values)-1, int(q*float64(len(values))))]
	}
	return value
}

func medianOf[E any, V cmp.Ordered](all []E, of func(E) V) V { return quantileOf(all, 0.5, of) }

func (t *timeline) servedReads() bool {
	return slices.ContainsFunc(t.nodes(), func(id uint64) bool { return len(t.of(id, telemetry.ReadServed, 0)) > 0 })
}

// longestRead returns the batch of reads that was served between from and to and overlaps that interval most, or nil.
func (t *timeline) longestRead(from, to Micros) (best *ReadBatch) {
	for _, node := range t.nodes() {
		for _, m := range within(t.of(node, telemetry.ReadServed, 0), from-1-t.clockError, to+t.clockError) {
			if best == nil || m.until-max(from, m.at) > best.Served-max(from, best.Arrived) {
				best = &ReadBatch{Node: node, Arrived: m.at, Confirmed: m.until, Served: m.until}
			}
		}
	}

	if best != nil {
		for _, m := range within(t.of(best.Node, telemetry.ReadConfirmed, 0), best.Arrived, best.Served) {
			if m.at == best.Arrived {
				best.Confirmed = m.until
			}
		}
	}
	return best
}

// silences returns a node's longest [Silent] spans. An overdue sample misses the start of a pause, and also occurs if
// only the sampler was delayed. The longest gap between the node's marks since the previous sample corrects both.
func (t *timeline) silences(node uint64, from, to Micros) (spans []Span) {
	for _, pause := range endingAfter(t.of(node, telemetry.Pause, 0), from) {
		if pause.at >= to {
			break
		}

		start := pause.at - micros(telemetry.SampleEvery)
		times := []Micros{pause.until}
		busy := false // whether the node has marks that can date the start
		for key, marks := range t.series {
			if key.node == node && key.kind.PerBatch() {
				busy = busy || len(within(marks, start-silenceMin, pause.at)) > 0
				for _, m := range within(marks, start, pause.until) {
					times = append(times, m.until)
				}
			}
		}

		if !busy {
			start = pause.at
		}

		slices.Sort(times)
		s := Span{Kind: Silent, Node: node}
		for _, at := range times {
			if at > pause.at && at-start > s.To-s.From {
				s.From = start
				s.To = at
			}
			start = at
		}

		if s.To-s.From >= silenceMin {
			spans = append(spans, s)
		}
	}

	slices.SortStableFunc(spans, func(a, b Span) int { return cmp.Compare(b.To-b.From, a.To-a.From) })
	return spans[:min(len(spans), silencesMax)]
}

// logOffsets returns a function that maps a log index to the total size of the commands up to it, from an arbitrary
// origin. It interpolates within a batch, and assumes the mean size for entries before the first batch.
func logOffsets(batches []mark) func(index uint64) int64 {
	ends := make([]float64, len(batches))
	for i := 1; i < len(batches); i++ {
		ends[i] = ends[i-1] + float64(batches[i].term)
	}

	return func(index uint64) int64 {
		lo := 0
		hi := len(batches) - 1
		if i := sort.Search(len(batches), func(i int) bool { return batches[i].index >= index }); i > 0 && i <= hi {
			lo = i - 1
			hi = i
		}
		if hi <= lo || batches[hi].index <= batches[lo].index {
			return 0
		}
		perEntry := (ends[hi] - ends[lo]) / float64(batches[hi].index-batches[lo].index)
		return int64(ends[lo] + perEntry*float64(int64(index-batches[lo].index)))
	}
}

// links samples the messages from each leader to each follower whose journal was read.
func (t *timeline) links(from, to Micros) (links []Link) {
	for _, leader := range t.nodes() {
		appended := t.of(leader, telemetry.Appended, 0)
		offset := logOffsets(appended)
		size := func(marks []mark) int64 {
			marks = within(marks, from, to)
			if len(marks) == 0 {
				return 0
			}
			return offset(marks[len(marks)-1].index) - offset(marks[0].index)
		}

		for _, node := range t.nodes() {
			sent := within(t.of(leader, telemetry.Sent, node), from, to)
			received := t.of(node, telemetry.Received, 0)
			if len(sent) == 0 || len(received) == 0 {
				continue
			}

			l := Link{Leader: leader, Node: node, Offered: size(appended), Delivered: size(received)}
			for _, m := range t.of(leader, telemetry.Congested, node) {
				l.Congested += max(0, min(m.until, to)-max(m.at, from))
			}

			for i, n := 0, min(len(sent), messagesMax); i < n; i++ {
				m := sent[i*len(sent)/n]
				arrived := len(received) - len(endingAfter(received, m.until))
				if p := t.path(leader, node, m.term, m.index); p != nil && p.Received != 0 && arrived > 0 {
					queue := max(0, offset(m.index)-offset(received[arrived-1].index))
					l.Messages = append(l.Messages, Message{queue, p.Received - p.Sent, p.Acked - p.Write.To})
				}
			}
			links = append(links, l)
		}
	}

	return links
}

// members infers the state of the voters from the journals.
func (t *timeline) members(from, to Micros) (members []Member) {
	var end Micros
	heard := map[uint64]Micros{}
	committed := false
	for key, marks := range t.series {
		marks = within(marks, from, to)
		if len(marks) > 0 && (key.kind == telemetry.Acked || key.kind == telemetry.Committed) {
			node := cmp.Or(key.peer, key.node)
			heard[node], committed = max(heard[node], marks[len(marks)-1].until), committed || key.peer == 0
		}
	}

	for _, id := range t.voters {
		end = max(end, min(to, t.read[id]))
	}
	for _, id := range t.voters {
		m := Member{ID: id}
		switch silent := end - max(from, heard[id]); {
		case silent < absenceMin:
		case t.read[id] < end-absenceMin:
			m.Down, m.Problem = true, "it does not respond, and has acknowledged nothing for "+silent.String()
		case committed && heard[id] == 0 && len(t.of(id, telemetry.Snapshot, 0)) == 0:
			m.Down, m.Problem = true, "it runs, but has acknowledged nothing for "+silent.String()
		}
		members = append(members, m)
	}

	return members
}
