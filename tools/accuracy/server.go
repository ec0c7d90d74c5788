//go:build linux

package main

import (
	"cmp"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// loadKey matches the keys of the load. Requests for other keys are probes, which are neither delayed nor recorded.
var loadKey = regexp.MustCompile(`:[0-9]{12}$`)

const nodesMax = 3

// server is the reference server: a store in memory behind one node, or three that lead in turn.
type server struct {
	// The flags of serve describe these fields.
	read, write, slow, slowAfter, stall, stallEvery, outage time.Duration
	spread, tail                                            float64
	capacity, fallsTo, fallsAfter, loseEvery                int
	pause                                                   bool

	started  time.Time
	accepted atomic.Int32
	paused   [nodesMax]sync.RWMutex // write-locked while the node is paused

	mu        sync.Mutex
	random    *rand.Rand
	values    map[string]string
	unused    []byte // the rest of the record file
	writes    int
	loadFrom  time.Duration // the arrival of the first operation
	busyUntil time.Duration // the end of the queue that capacity causes
	leader    int32
	electedAt time.Duration
}

// serve prints the addresses of the nodes, and runs until it is killed.
func serve(args []string) error {
	s := &server{started: time.Now(), random: rand.New(rand.NewPCG(1, 1)), values: map[string]string{}}
	flags := flag.NewFlagSet("serve", flag.ExitOnError)
	address := flags.String("listen", "127.0.0.1:0", "address of the first node")
	path := flags.String("record", "record", "file for the record of operations")
	flags.DurationVar(&s.read, "read", time.Millisecond, "latency of a read")
	flags.DurationVar(&s.write, "write", time.Millisecond, "latency of a write")
	flags.Float64Var(&s.spread, "spread", 0, "share by which latencies vary uniformly in both directions")
	flags.Float64Var(&s.tail, "tail", 0, "share of operations that take five times as long")
	flags.DurationVar(&s.slow, "slow", 0, "latency of a write after -slow-after")
	flags.DurationVar(&s.slowAfter, "slow-after", 0, "time under load until -slow applies")
	flags.DurationVar(&s.stall, "stall", 0, "length of a stall, in which the server uses CPUs and answers nothing")
	flags.DurationVar(&s.stallEvery, "stall-every", 2*time.Second, "period of the stalls")
	flags.IntVar(&s.capacity, "capacity", 0, "maximum writes per second; further ones queue")
	flags.IntVar(&s.fallsTo, "falls-to", 0, "capacity after -falls-after")
	flags.IntVar(&s.fallsAfter, "falls-after", 0, "number of writes until -falls-to applies")
	flags.IntVar(&s.loseEvery, "lose-every", 0, "acknowledge but drop one in this many writes")
	flags.DurationVar(&s.outage, "outage", 0, "failover time of three nodes; SIGUSR1 in turn kills and restarts a leader")
	flags.BoolVar(&s.pause, "pause", false, "with -outage: a killed leader keeps its connections, and is silent")
	_ = flags.Parse(args) // exits on an error
	if s.stallEvery <= max(s.stall, 0) {
		return fmt.Errorf("-stall-every = %v: want above -stall, %v", s.stallEvery, s.stall)
	}

	var err error
	s.unused, err = mapRecord(*path)
	if err != nil {
		return err
	}
	if s.outage > 0 {
		return s.runNodes(*address, "127.0.0.1:0", "127.0.0.1:0")
	}
	return s.runNodes(*address)
}

func (s *server) now() time.Duration { return time.Since(s.started) }

func (s *server) runNodes(addresses ...string) error {
	faults := make(chan os.Signal, 2)
	signal.Notify(faults, syscall.SIGUSR1)
	failed := make(chan error)
	listeners := make([]net.Listener, len(addresses))

	for {
		for node := range listeners {
			if listeners[node] != nil {
				continue
			}
			listener, err := net.Listen("tcp", addresses[node])
			if err != nil {
				return err
			}
			listeners[node] = listener
			addresses[node] = listener.Addr().String()
			go s.accept(listener, int32(node), failed)
		}
		fmt.Println(strings.Join(addresses, ","))

		select {
		case err := <-failed:
			return err
		case <-faults:
		}

		old := s.beginElection()
		if s.pause {
			s.paused[old].Lock()
			<-faults // the restart
			s.paused[old].Unlock()
			continue
		}

		_ = listeners[old].Close()
		listeners[old] = nil
		<-faults // the restart
	}
}

// beginElection deposes the leader, and returns it. The next node leads after the outage.
func (s *server) beginElection() (old int32) {
	s.mu.Lock()
	defer s.mu.Unlock()

	old = s.leader
	s.leader = (old + 1) % nodesMax
	s.electedAt = s.now() + s.outage
	return old
}

// accept serves a node until its listener is closed, and then closes its connections.
func (s *server) accept(listener net.Listener, node int32, failed chan<- error) {
	for {
		c, err := acceptConnection(listener, s, node)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			failed <- err
			return
		}

		defer func() { _ = c.socket.Close() }()
		c.id = s.accepted.Add(1)
		go c.serve()
	}
}

// execute applies a command at once, and returns its RESP reply with the time at which that is due.
func (s *server) execute(c command, e entry) reply {
	s.mu.Lock()
	defer s.mu.Unlock()

	leads := e.Node == s.leader && e.Arrived >= s.electedAt
	switch {
	case c.name == "ROLE" && leads:
		return reply{text: "*1\r\n+master\r\n"}
	case c.name == "ROLE":
		return reply{text: "*4\r\n+slave\r\n+127.0.0.1\r\n:0\r\n+connected\r\n"}
	case c.name != "GET" && c.name != "SET" && c.name != "DEL":
		return reply{text: "-ERR unknown command\r\n"}
	case !leads:
		return reply{text: "-CLUSTERDOWN not the leader\r\n"}
	case c.name == "DEL": // only probes delete
		return reply{text: ":0\r\n"}
	}

	r := reply{entry: e, text: "+OK\r\n"}
	r.Write = c.name == "SET"
	if loadKey.MatchString(c.key) {
		s.schedule(&r)
	}

	value, found := s.values[c.key]
	switch {
	case !r.Write && found:
		r.text = fmt.Sprintf("$%d\r\n%s\r\n", len(value), value)
	case !r.Write:
		r.text = "$-1\r\n"
		r.Absent = true
	case !r.Absent:
		s.values[c.key] = c.value
	}
	return r
}

// schedule records an operation's arrival, and decides its latency and whether it is lost.
func (s *server) schedule(r *reply) {
	if s.loadFrom == 0 && s.stall > 0 {
		go s.spinDuringStalls(r.Arrived)
	}
	s.loadFrom = cmp.Or(s.loadFrom, r.Arrived)
	r.slot = s.unused
	s.unused = s.unused[min(binary.Size(r.entry), len(s.unused)):]
	r.save()

	start := r.Arrived
	latency := s.read
	if r.Write {
		s.writes++
		r.Absent = s.loseEvery > 0 && s.writes%s.loseEvery == 0
		latency = s.write
		if s.slow > 0 && start-s.loadFrom >= s.slowAfter {
			latency = s.slow
		}
		if s.fallsTo > 0 && s.writes > s.fallsAfter {
			s.capacity = s.fallsTo
		}
		if s.capacity > 0 {
			start = max(start, s.busyUntil)
			s.busyUntil = start + time.Second/time.Duration(s.capacity)
		}
	}

	if s.random.Float64() < s.tail {
		latency *= 5
	}
	r.due = start + time.Duration(float64(latency)*(1+s.spread*(2*s.random.Float64()-1)))
	untilPeriodEnds := s.stallEvery - (r.due-s.loadFrom)%s.stallEvery
	if untilPeriodEnds <= s.stall {
		r.due += untilPeriodEnds
	}
}

// spinDuringStalls uses CPUs at the end of each period, as a garbage collector would.
func (s *server) spinDuringStalls(from time.Duration) {
	for end := from + s.stallEvery; ; end += s.stallEvery {
		time.Sleep(end - s.stall - s.now())
		spin(end - s.now())
	}
}
