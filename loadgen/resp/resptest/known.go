package resptest

import (
	"bufio"
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// Delay returns the service time of request n, counted from 0 in order of arrival.
type Delay func(n int) time.Duration

// Constant delays every request by d.
func Constant(d time.Duration) Delay { return func(int) time.Duration { return d } }

// Bimodal delays a random share of the requests by slow, and the others by fast.
func Bimodal(seed uint64, fast, slow time.Duration, share float64) Delay {
	return func(n int) time.Duration {
		if drawOf(seed, n).Float64() < share {
			return slow
		}
		return fast
	}
}

// Exponential draws delays from an exponential distribution with the given mean.
func Exponential(seed uint64, mean time.Duration) Delay {
	return func(n int) time.Duration { return time.Duration(drawOf(seed, n).ExpFloat64() * float64(mean)) }
}

func drawOf(seed uint64, n int) *rand.Rand { return rand.New(rand.NewPCG(seed, uint64(n))) }

// Gap is a period in which a [Known] server sends no replies. Replies that become due during the gap are sent when it
// ends.
type Gap struct{ From, To time.Duration }

// Exchange records how a [Known] server handled one SET. Timestamps are on the server's clock.
type Exchange struct {
	Value    string        // first 16 bytes of the value, which identify the request
	Delay    time.Duration // service time chosen by the Delay function
	Arrived  time.Duration // time at which the request was read from the socket
	Answered time.Duration // time just before the reply was written to the socket
}

// exchangesMax bounds the recorded exchanges. pendingMax bounds the pending requests per connection; at the limit, the
// server stops reading.
const (
	exchangesMax = 1 << 20
	pendingMax   = 1 << 14
	idBytes      = 16
)

// Known is a server that delays each SET by a known time and records when it replied. It stores nothing: a GET has no
// delay and finds no value. Replies on a connection stay in order, so a slow one delays those behind it.
type Known struct {
	listener
	clock clock.Clock
	delay Delay

	notes     sync.Mutex
	gap       Gap
	arrived   int
	exchanges []Exchange
}

// pending is a request whose reply is not yet due.
type pending struct {
	exchange Exchange
	reply    string
	due      time.Duration // time at which to reply, unless a Gap delays it
}

// StartKnown listens on a free port of 127.0.0.1.
func StartKnown(delay Delay, clk loadgen.Clock) (*Known, error) {
	k := &Known{clock: clk, delay: delay}
	if err := k.listen("127.0.0.1:0", k.serve); err != nil {
		return nil, err
	}
	return k, nil
}

// Now returns the time on the server's clock.
func (k *Known) Now() time.Duration { return k.clock.Now() }

// SetGap schedules a gap, replacing any earlier one.
func (k *Known) SetGap(gap Gap) {
	k.notes.Lock()
	defer k.notes.Unlock()
	k.gap = gap
}

// Exchanges returns the SETs answered so far, in order of reply.
func (k *Known) Exchanges() []Exchange {
	k.notes.Lock()
	defer k.notes.Unlock()
	return append([]Exchange(nil), k.exchanges...)
}

// serve handles one connection. It keeps reading requests while replies are delayed.
func (k *Known) serve(sock net.Conn) {
	waiting := make(chan pending, pendingMax)
	k.work.Go(func() {
		defer close(waiting)
		k.read(sock, waiting)
	})
	k.answer(sock, waiting)
	_ = sock.Close()
	for range waiting { // drain the channel to unblock the reader goroutine
	}
}

// read parses requests until the connection breaks.
func (k *Known) read(sock net.Conn, waiting chan<- pending) {
	requests := redcon.NewReader(bufio.NewReader(sock))
	for {
		command, err := requests.ReadCommand()
		if err != nil {
			return
		}
		p := pending{reply: "$-1\r\n", due: k.clock.Now()}
		if len(command.Args) == 3 && string(command.Args[0]) == "SET" {
			p.reply = "+OK\r\n"
			value := command.Args[2]
			p.exchange = Exchange{Value: string(value[:min(len(value), idBytes)]), Arrived: p.due}
			p.exchange.Delay = k.delay(k.number())
			p.due += p.exchange.Delay
		}
		waiting <- p
	}
}

func (k *Known) number() int {
	k.notes.Lock()
	defer k.notes.Unlock()
	k.arrived++
	return k.arrived - 1
}

// answer writes each reply when it is due, in order of arrival.
func (k *Known) answer(sock net.Conn, waiting <-chan pending) {
	for p := range waiting {
		for {
			now := k.clock.Now()
			due := k.afterGap(max(p.due, now))
			if due <= now {
				break
			}
			time.Sleep(due - now)
		}

		if p.exchange.Value != "" {
			p.exchange.Answered = k.clock.Now()
			k.keep(p.exchange)
		}
		if _, err := sock.Write([]byte(p.reply)); err != nil {
			return
		}
	}
}

func (k *Known) afterGap(at time.Duration) time.Duration {
	k.notes.Lock()
	defer k.notes.Unlock()
	if at >= k.gap.From && at < k.gap.To {
		return k.gap.To
	}
	return at
}

func (k *Known) keep(e Exchange) {
	k.notes.Lock()
	defer k.notes.Unlock()
	if len(k.exchanges) < exchangesMax {
		k.exchanges = append(k.exchanges, e)
	}
}
