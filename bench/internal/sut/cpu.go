package sut

import (
	"context"
	"net/http"
	"os"
	"time"

	"github.com/raftmark/raftmark/bench/host/cpuwait"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/bench/system/turns"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// cpuReportTimeout bounds the time in which all nodes must report their CPU time.
const cpuReportTimeout = 2 * time.Second

// CPUClock returns the clock of the nodes' current processes. It is nil unless their background work can be observed on
// this host.
func (c *Cluster) CPUClock(ctx context.Context) turns.CPUClock {
	cpu, _ := c.ReadCPUClock(ctx) // a node that cannot list its processes has exited, which ends the run
	return cpu
}

// ReadCPUClock is like CPUClock, but fails if a node cannot list its processes.
func (c *Cluster) ReadCPUClock(ctx context.Context) (turns.CPUClock, error) {
	if p := c.selfReporting(); p != nil {
		return func() (time.Duration, bool) { return p.reportedCPU(ctx) }, nil
	}

	pids, err := c.pids()
	if len(pids) == 0 {
		return nil, err
	}
	return turns.ClockOf(pids), err
}

// NodesCPU returns the CPU time of all nodes so far, or 0 if it is unknown. It keeps the last reading of a process
// that has exited, such as a child of Redis that rewrites a file.
func (c *Cluster) NodesCPU(ctx context.Context) (sum time.Duration) {
	if p := c.selfReporting(); p != nil {
		used, _ := p.reportedCPU(ctx)
		return used
	}

	pids, _ := c.pids() // as in CPUClock
	if s, ok := c.system.(reporter); ok && len(pids) == 0 {
		for _, status := range s.Status(ctx, false) {
			c.cpu[testbed.Process{Node: int(status.Node)}] = status.CPU
		}
	}

	for _, pid := range pids {
		if used, ok := turns.CPUTime([]int{pid}); ok {
			c.noteCPU(testbed.Process{PID: pid}, used)
		}
	}
	if s, ok := c.system.(*productNodes); ok && scenario.Remote(c.scenario) {
		for process, used := range s.CPUTimes(ctx) {
			c.noteCPU(process, used)
		}
	}

	for _, used := range c.cpu {
		sum += used
	}
	return sum
}

func (c *Cluster) noteCPU(p testbed.Process, used time.Duration) { c.cpu[p] = max(c.cpu[p], used) }

// distanceMin is the round trip above which a network lab stands for separate hosts. With shorter links, the CPUs set
// the latency, as they do without a lab.
const distanceMin = 2 * time.Millisecond

// CPUWaitMeter returns a meter for the nodes, the relay and the load generator. It returns nil unless they run in a
// network lab with distances.
func (c *Cluster) CPUWaitMeter() *cpuwait.Meter {
	l := c.lab()
	if l == nil {
		return nil
	}
	if _, _, slowest := scenario.SlowestLink(c.scenario); max(slowest, scenario.WriteTrip(c.scenario, 1)) <= distanceMin {
		return nil
	}

	return cpuwait.New(c.clock, "/proc", func() []int {
		pids, _ := c.pids() // a node that is down has none
		if service, ok := c.system.(*testbed.Cluster); ok {
			pids, _ = service.PIDs()
		}
		if len(pids) == 0 { // the relay and the generator alone say too little
			return nil
		}
		return append(pids, l.Wire.PID(), os.Getpid())
	})
}

// pids returns the processes of the nodes, if this host's kernel reports their CPU time.
func (c *Cluster) pids() (pids []int, err error) {
	if !turns.KernelClocks || !scenario.PlacementOf(c.scenario).Local {
		return nil, nil
	}
	switch s := c.system.(type) {
	case *processes:
		for _, node := range s.Cluster.Nodes() {
			pids = append(pids, node.Pid())
		}
	case *productNodes:
		return s.PIDs()
	}
	return pids, nil
}

// selfReporting returns the local nodes if they must be asked for their CPU time, or else nil. Another build may reply
// with its whole status, which costs enough to look like background work.
func (c *Cluster) selfReporting() *processes {
	p, ok := c.system.(*processes)
	if turns.KernelClocks || !ok || p.namedProgram || !scenario.PlacementOf(c.scenario).Local {
		return nil
	}
	return p
}

// reportedCPU returns the CPU time that the nodes report, without the cost of reporting it.
func (p *processes) reportedCPU(ctx context.Context) (used time.Duration, ok bool) {
	return p.polled.Read(func() (time.Duration, bool) { return p.askCPU(ctx) })
}

// askCPU asks the nodes for their CPU time, and returns the sum.
func (p *processes) askCPU(ctx context.Context) (sum time.Duration, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, cpuReportTimeout)
	defer cancel()

	for _, node := range p.Cluster.Nodes() {
		var reply struct {
			CPU time.Duration `json:"cpu_ns"`
		}
		err := adminhttp.Call(ctx, node.AdminClient(), http.MethodGet, node.AdminAddr(), "/status?cpu=1", nil, &reply)
		if err != nil {
			return 0, false
		}
		sum += reply.CPU
	}
	return sum, true
}
