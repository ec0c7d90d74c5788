package relay

import (
	"container/heap"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/sys/unix"
)

// relay forwards packets between devices. Only the goroutine that calls run may access its state; other goroutines must
// use relay.do.
type relay struct {
	began  time.Time
	hosts  []int // host numbers, indexed like poll
	places [HostMax + 1]int
	poll   []unix.PollFd // the devices, followed by wakeFD and the sleeper's timerfd
	buffer []byte

	directions []*direction // indexed by sender, then by receiver
	channels   channels
	unroutable Count
	waiting    packets
	count      uint64
	pool       pool
	late       *hdrhistogram.Histogram

	wakeFD int // eventfd, signaled when a function is queued in calls
	calls  chan func()
	ended  bool
}

// newRelay returns a relay for the given hosts. The slice files holds the descriptors of their TUN devices, which must
// be non-blocking.
func newRelay(hosts, files []int, plan Plan) (*relay, error) {
	wakeFD, err := unix.Eventfd(0, unix.EFD_CLOEXEC|unix.EFD_NONBLOCK)
	if err != nil {
		return nil, err
	}
	timerFD, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_CLOEXEC)
	if err != nil {
		return nil, errors.Join(err, unix.Close(wakeFD))
	}

	r := &relay{
		began:      time.Now(),
		hosts:      hosts,
		buffer:     make([]byte, packetBytesMax),
		directions: make([]*direction, len(hosts)*len(hosts)),
		channels:   newChannels(plan.Seed),
		pool:       pool{packetsMax: PacketsMax, bytesMax: BytesMax},
		late:       newLatenessHistogram(),
		wakeFD:     wakeFD,
		calls:      make(chan func(), 1),
	}

	for i := range r.places {
		r.places[i] = -1
	}
	for place, host := range hosts {
		r.places[host] = place
		r.poll = append(r.poll, unix.PollFd{Fd: int32(files[place]), Events: unix.POLLIN})
	}

	r.poll = append(r.poll, unix.PollFd{Fd: int32(wakeFD), Events: unix.POLLIN})
	r.poll = append(r.poll, unix.PollFd{Fd: int32(timerFD), Events: unix.POLLIN})
	for i := range r.directions {
		r.directions[i] = &direction{way: Way{From: hosts[i/len(hosts)], To: hosts[i%len(hosts)]}}
	}

	r.change(plan)
	return r, nil
}

// change applies a new plan to all directions.
func (r *relay) change(plan Plan) {
	if r.channels.seed != plan.Seed {
		r.channels = newChannels(plan.Seed)
	}
	for _, d := range r.directions {
		d.change(plan, r.channels)
	}
}

// setCuts cuts the given directions, and heals all others.
func (r *relay) setCuts(ways []Way) {
	for _, d := range r.directions {
		d.cut = slices.ContainsFunc(ways, func(w Way) bool { return w.has(d.way) })
	}
}

func (r *relay) now() time.Duration { return time.Since(r.began) }

// run forwards packets until r.ended is set.
func (r *relay) run() {
	sleeper := newSleeper(r.began)
	for !r.ended {
		r.deliver()
		until := never
		if len(r.waiting) > 0 {
			until = r.waiting[0].due
		}
		if ready := sleeper.wait(r.poll, until); ready > 0 {
			r.receive(ready)
		}
	}
	for _, own := range r.poll[len(r.hosts):] {
		_ = unix.Close(int(own.Fd)) // it has no data to lose
	}
}

// deliver forwards all packets that are due.
func (r *relay) deliver() {
	for len(r.waiting) > 0 {
		now := r.now()
		if r.waiting[0].due > now {
			return
		}
		p := heap.Pop(&r.waiting).(*packet)
		if len(p.ahead) > 0 {
			r.advance(p)
			continue
		}
		r.forward(p, now)
		r.pool.give(p)
	}
}

// advance moves a packet on from the hop that it has reached. It uses the scheduled time of that arrival, so that the
// relay's lateness does not add up over the hops.
func (r *relay) advance(p *packet) {
	var ok bool
	if p.due, p.ahead, ok = p.from.advance(p.ahead, p.due, len(p.data)); ok {
		heap.Push(&r.waiting, p)
	} else {
		r.pool.give(p)
	}
}

func (r *relay) forward(p *packet, now time.Duration) {
	size := len(p.data)
	if p.from.cut {
		p.from.traffic.Cut.add(size)
		return
	}
	if p.from.link.Delay > 0 {
		_ = r.late.RecordValue(int64(min(now-p.due, latenessMax))) // the histogram covers latenessMax
	}
	if _, err := unix.Write(int(r.poll[p.to].Fd), p.data); err != nil {
		p.from.traffic.Refused.add(size)
	} else {
		p.from.traffic.Passed.add(size)
	}
}

// receive reads from all readable descriptors. The parameter ready is the approximate arrival time of the first packet.
func (r *relay) receive(ready time.Duration) {
	wakeFD := len(r.hosts)
	for place := range r.poll[:wakeFD] {
		if r.poll[place].Revents != 0 {
			r.read(place, ready)
			ready = r.now()
		}
	}
	if r.poll[wakeFD].Revents != 0 {
		_, _ = unix.Read(r.wakeFD, r.buffer) // resets the eventfd
		(<-r.calls)()
	}
}

// read reads up to readsMax packets from a device. The limit keeps reads from delaying the delivery of other packets.
func (r *relay) read(place int, ready time.Duration) {
	const readsMax = 32
	for range readsMax {
		n, err := unix.Read(int(r.poll[place].Fd), r.buffer)
		if err == nil && n > 0 {
			r.take(place, r.buffer[:n], ready)
			ready = r.now()
			continue
		}
		if err != unix.EAGAIN && err != unix.EINTR {
			r.poll[place].Fd = -1 // stop polling a removed device, which would always be ready
		}
		return
	}
}

// take schedules or drops a packet.
func (r *relay) take(from int, data []byte, now time.Duration) {
	host, ok := destination(data)
	if !ok || r.places[host] < 0 {
		r.unroutable.add(len(data))
		return
	}

	to := r.places[host]
	d := r.directions[from*len(r.hosts)+to]
	due, ahead, ok := d.schedule(now, len(data))
	if !ok {
		return
	}

	p := r.pool.take(data)
	if p == nil {
		d.traffic.Room.add(len(data))
		return
	}

	r.count++
	p.due = due
	p.ahead = ahead
	p.number = r.count
	p.from = d
	p.to = to
	heap.Push(&r.waiting, p)
}

// do runs f on the relay's thread between two packets, and waits for it. It must not be called concurrently.
func (r *relay) do(f func()) error {
	done := make(chan struct{})
	r.calls <- func() { f(); close(done) }
	if _, err := unix.Write(r.wakeFD, []byte{7: 1}); err != nil { // any nonzero 8-byte value wakes the relay
		return fmt.Errorf("wake the relay: %w", err)
	}
	<-done
	return nil
}
