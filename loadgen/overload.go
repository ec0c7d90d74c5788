package loadgen

import "time"

const (
	// A period lasts for 1/periodsPerLatency of the latency, and for at least periodMin.
	periodMin         = 20 * time.Millisecond
	periodsPerLatency = 8
	// This many consecutive periods must show a growing queue. An outage or a step in the latency affects only one.
	growingPeriodsMin = 2
)

// overloadDetector finds evidence of overload: a queue that keeps growing while the server answers, until it threatens
// the timeout. A high latency is not evidence, because a distant or slow server can serve any number of writes at once.
// Neither is silence: after an outage, the queue shrinks.
//
// It divides the time into periods, each of which begins with an acknowledgement. It is not safe for concurrent use.
type overloadDetector struct {
	queueingMax time.Duration // a queue counts only if it is about to add more than this to the latency

	current  period
	previous time.Duration // the mean latency of the previous period; 0 if there was none
	growing  int           // the number of consecutive periods that have shown a growing queue
}

// period counts the writes that began or ended in it.
type period struct {
	from         time.Duration
	begun, ended int64 // the cost of the writes
	acknowledged int64
	latencies    time.Duration // the sum over the acknowledged writes
}

// overloaded reports whether the latest periods are evidence of overload.
func (d *overloadDetector) overloaded() bool { return d.growing >= growingPeriodsMin }

// acknowledge adds the latency of a write that succeeded at the time now. fastest is the minimum latency so far.
func (d *overloadDetector) acknowledge(now, latency, fastest time.Duration) {
	switch p := d.current; {
	case p.acknowledged == 0:
		d.current = period{from: now}
	case now-p.from >= max(periodMin, d.previous/periodsPerLatency):
		d.judge(now-p.from, fastest)
		d.current = period{from: now}
	}

	d.current.acknowledged++
	d.current.latencies += latency
}

// judge ends the current period.
func (d *overloadDetector) judge(length, fastest time.Duration) {
	p := d.current
	latency := p.latencies / time.Duration(p.acknowledged)
	rose := d.previous > 0 && (latency-d.previous).Seconds() > (1-achievedShareMin)*length.Seconds()
	d.previous = latency

	// A queue stretches time by the ratio of its arrivals to its departures, so a new write waits that much longer
	// than those that have just ended.
	expected := latency.Seconds() * float64(p.begun) / float64(p.ended)
	threatening := expected > (fastest + d.queueingMax).Seconds()

	// The first replies of a server whose latency varies are few, and become slower, although it has no queue.
	queued := latency-fastest > min(fastest, d.queueingMax)

	switch {
	case p.begun <= p.ended || !threatening || !queued:
		d.growing = 0
	case rose: // replies of several connections are out of order, so a period without a rise proves nothing
		d.growing++
	}
}
