package transporttest

import (
	"fmt"
	"io"
	"net"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// attackReplay records a legitimate node's traffic to the victim, and replays it on new connections.
func attackReplay(h *hostile) string {
	proxy := h.config.Proxy(h, h.victim.addr)
	honest := h.open(h.options(3))
	honest.start(map[raft.NodeID]string{victimID: proxy.Addr})
	h.eventually("the legitimate node's messages arrive", func() bool {
		honest.Send(heartbeat(3, victimID, 1))
		return h.load.forged.Load() > 0
	})

	if err := honest.Close(); err != nil {
		h.Fatal(err)
	}

	h.eventually("its connections are closed", func() bool { return h.victim.connected(3) <= 0 })
	h.load.forged.Store(0) // reset the count, because the messages so far were legitimate
	times := h.pick(1, 10)
	connections := 0
	bytes := 0
	for range times {
		c, b := proxy.Replay(h, h.victim.addr)
		connections += c
		bytes += b
	}

	if connections == 0 || bytes == 0 {
		h.Error("nothing was recorded")
	}
	return fmt.Sprintf("%d connections, %d KiB replayed, 0 delivered", connections, bytes>>10)
}

func attackCrowd(h *hostile) string { return crowd(h, func(int) net.IP { return loopback(9) }) }

func attackCrowds(h *hostile) string {
	return crowd(h, func(i int) net.IP { return loopback(1000 + i%4000) })
}

// crowd opens connections that never send a handshake, and checks that a legitimate node can still connect.
func crowd(h *hostile, from func(i int) net.IP) string {
	if runtime.GOOS != "linux" {
		h.Skip("this host has only one loopback address")
	}

	const programs, held = 8, 512 // held is the number of connections that the attacker keeps open
	total := h.pick(300, 10_000)
	honest := h.open(h.options(3))
	h.heap = heapNow()
	kept := make(chan io.Closer, held)
	keep := func(c io.Closer) {
		for {
			select {
			case kept <- c:
				return
			default:
			}
			select {
			case oldest := <-kept:
				_ = oldest.Close()
			default:
			}
		}
	}

	h.Cleanup(func() {
		for len(kept) > 0 {
			_ = (<-kept).Close()
		}
	})

	var tried, failed atomic.Int64
	var work sync.WaitGroup
	for range programs {
		work.Go(func() {
			for i := tried.Add(1); int(i) <= total; i = tried.Add(1) {
				if c, err := h.tools.Idle(h.victim.addr, from(int(i))); err == nil {
					keep(c)
				} else {
					failed.Add(1)
				}
			}
		})
	}

	h.eventually("half of the idle connections have been attempted", func() bool { return int(tried.Load()) > total/2 })
	honest.start(map[raft.NodeID]string{victimID: h.victim.addr})
	h.eventually("a legitimate node connects during the flood", func() bool {
		return honest.connected(victimID) >= 2
	})
	work.Wait()

	growth := h.bounded(16 << 20)
	m := h.victim.Metrics()
	shed := h.refusals(transport.RefusedConnLimit) + h.refusals(transport.RefusedAddressConnLimit)
	return fmt.Sprintf("%d opened, %d shed, at most %d handshakes, heap + %d KiB including the clients",
		total-int(failed.Load()), shed, m.GreetingsMost, growth)
}
