package diagnosis

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/internal/telemetry"
)

const (
	// slowLink is the transit time from which a link can be a cause.
	slowLink    = Micros(4_000)
	messagesMin = 6
	// Packet loss is a cause from retransmitsMin retransmissions, if they are also lossMin of the log writes.
	retransmitsMin, lossMin = 10, 0.003
	segmentBytes            = 1448
)

func (m Message) out() Micros       { return m.Out }
func (m Message) back() Micros      { return m.Back }
func (m Message) roundTrip() Micros { return m.Out + m.Back }
func (m Message) queue() int64      { return m.Queue }

// formatBytes formats a size with three significant digits.
func formatBytes(n float64) string {
	units := []string{"B", "kB", "MB", "GB"}
	for ; n >= 999.5 && len(units) > 1; n /= 1000 {
		units = units[1:]
	}
	return fmt.Sprintf("%.3g %s", n, units[0])
}

func (r *Recording) perSecond(n int64) float64 {
	return float64(n) * 1e6 / float64(r.length())
}

// congested reports whether the congestion window limited a link for half of the time. Its messages then queue as on a
// saturated link, but at the sender.
func (a *accountant) congested(l Link) bool { return 2*l.Congested >= a.length() }

// saturated reports whether a link is limited by its bandwidth. On such a link, the transit time of a message is
// proportional to the bytes ahead of it. A propagation delay is independent of them, and in a stall the first message
// waits longest.
func (a *accountant) saturated(l Link) bool {
	const (
		queueMin, standingQueue = 4 << 10, 256 << 10
		localRateMax            = 8 << 20 // above this, busy CPUs can be the limit of a link within one host
		resentMax               = 0.15    // share of the bytes
		oneWay                  = 20      // ratio of the leader's retransmissions to the follower's
	)

	// Heavy packet loss also limits the rate. A full queue drops packets too, but only in the loaded direction.
	resent := a.retransmits[l.Leader]
	behind := l.Delivered > standingQueue && l.Delivered < l.Offered*9/10

	// Lighter loss causes queues too, but they drain.
	drains := !behind && a.retransmits[l.Node] >= stallsMin && len(l.Messages) >= messagesMin &&
		quantileOf(l.Messages, 0.1, Message.out) < 2*medianOf(l.Messages, Message.back)
	lossy := resent < oneWay*a.retransmits[l.Node] &&
		(drains || float64(resent)*segmentBytes > resentMax*float64(l.Delivered))
	if lossy || (a.scarce && !a.Remote && a.perSecond(l.Delivered) > localRateMax) {
		return false
	}
	if len(l.Messages) < messagesMin { // the queue may be longer than the interval
		return behind && len(a.spans[spanKey{Silent, l.Node}]) == 0 && len(a.spans[spanKey{Leaderless, anyNode}]) == 0
	}

	slow := slices.DeleteFunc(slices.Clone(l.Messages), func(m Message) bool { return m.Out < slowLink })
	rate := func(m Message) float64 { return float64(m.Queue) / float64(m.Out) }
	if len(slow) < max(messagesMin, len(l.Messages)/4) || medianOf(slow, Message.queue) < queueMin ||
		quantileOf(slow, 0.75, rate) > 2*quantileOf(slow, 0.25, rate) {
		return false
	}

	slices.SortStableFunc(slow, func(x, y Message) int { return cmp.Compare(x.Queue, y.Queue) })
	n := len(slow) / 4
	if slow[n/2].Queue == slow[len(slow)-1-n/2].Queue { // only the extremes differ
		n = max(1, n/4)
	}

	short := slow[:n]
	long := slow[len(slow)-n:]
	queue := medianOf(long, Message.queue)
	out := medianOf(long, Message.out)
	more, later := float64(queue-medianOf(short, Message.queue))/float64(queue), out-medianOf(short, Message.out)
	if more < 0.1 && (behind || queue >= standingQueue) { // a window or a closed loop keeps the queue constant
		return out > 4*medianOf(long, Message.back)
	}
	return more > 0 && later >= slowLink/2 && float64(later)/float64(out) >= more/2
}

// delayed reports whether even the fast messages of a link are slow. A receiver that waits for a CPU also delays them,
// but by varying times.
func (a *accountant) delayed(l Link) bool {
	fast := quantileOf(l.Messages, 0.1, Message.roundTrip)
	return fast >= slowLink && (!a.scarce || 2*fast >= medianOf(l.Messages, Message.roundTrip) ||
		quantileOf(l.Messages, 0, Message.roundTrip) >= 2*slowLink)
}

// toMinority marks link delay to followers that the leader does not need for a quorum.
const toMinority = "to a minority"

// hasNearQuorum reports whether a leader reaches a majority over links that are not delayed.
func (a *accountant) hasNearQuorum(leader uint64) bool {
	nodes, near := 1, 1
	for _, l := range a.Links {
		learner := slices.ContainsFunc(a.Members, func(m Member) bool { return m.ID == l.Node && m.Learner })
		if l.Leader != leader || learner {
			continue
		}
		nodes++
		if len(l.Messages) >= messagesMin && !a.delayed(l) {
			near++
		}
	}
	return 2*near > nodes
}

// checkLinks reports congested, saturated, long and lossy links, whether or not the quorum waits for them. It
// omits the distance of a minority that the scenario itself has placed far away.
func (a *accountant) checkLinks(c *conditions) {
	for _, l := range a.Links {
		out := medianOf(l.Messages, Message.out)
		back := medianOf(l.Messages, Message.back)
		carried := formatBytes(a.perSecond(l.Delivered)) + "/s"
		switch {
		case a.congested(l):
			c.add(CongestionWindow, l.Node, "Packet loss kept the congestion window from node %d to node %d too small for "+
				"%.0f%% of the time: the link carries %s of commands, and %s/s are offered.", l.Leader, l.Node,
				min(100, 100*float64(l.Congested)/float64(a.length())), carried, formatBytes(a.perSecond(l.Offered)))

		case a.limit[l.Node] == Bandwidth:
			c.add(Bandwidth, l.Node, "The link from node %d to node %d carries %s of commands, and %s/s are offered.",
				l.Leader, l.Node, carried, formatBytes(a.perSecond(l.Offered)))
			if len(l.Messages) > 0 {
				c.add(Bandwidth, l.Node, "A median message takes %v behind %s.", out,
					formatBytes(float64(medianOf(l.Messages, Message.queue))))
			}

		case len(l.Messages) >= messagesMin && a.delayed(l) && !a.beyondQuorum(l):
			remark := ""
			if l.Delivered > 0 {
				remark = ", at " + carried
			}
			if a.Remote {
				remark += " (the split depends on estimated clock offsets)"
			} else if max(out, back) > 3*min(out, back) {
				remark += ": the delay is in one direction"
			}
			delay := c.add(LinkDelay, l.Node, "A message takes %v from node %d to node %d, and %v back%s.", out, l.Leader,
				l.Node, back, remark)
			if delay.how == "" && a.hasNearQuorum(l.Leader) {
				delay.how = toMinority
			}
		}
	}

	for _, n := range a.Nodes {
		if count := a.retransmits[n.ID]; count >= retransmitsMin && n.Counts != nil &&
			float64(count) >= lossMin*float64(n.Counts[telemetry.Wrote]) {
			loss := c.add(LinkLoss, 0, "Node %d retransmitted %d packets in %v.", n.ID, count, a.To-a.From)
			if count > a.provoked(n.ID) {
				loss.how = beyondReads
			}
		}
	}
}

// beyondReads marks packet loss that large reads cannot explain.
const beyondReads = "more retransmissions than large reads provoke"

// provoked returns how many retransmissions of a node the large reads of other nodes can explain. A node that is busy
// with a large reply sends its ACKs late, so its peers retransmit although nothing was lost.
func (a *accountant) provoked(node uint64) int64 {
	const bytesEach = 10_000_000 // recordings on loopback have one retransmission per 40 MB or more
	var bytes int64
	for _, n := range a.Nodes {
		if n.ID != node {
			bytes += n.Totals[telemetry.LargeRead]
		}
	}
	return bytes / bytesEach
}
