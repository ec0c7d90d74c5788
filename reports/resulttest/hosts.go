package resulttest

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// clockBoundUs is the maximum clock offset between hosts.
const clockBoundUs = 190

// place assigns the nodes to o.Hosts. The last host has a different file system.
func (o Options) place(m *result.Manifest) {
	if len(o.Hosts) == 0 {
		return
	}

	m.Environment.Placement = "remote"
	m.Command = append(m.Command, "--hosts", strings.Join(o.Hosts, ","))
	for i, name := range o.Hosts {
		e := m.Environment
		e.CPUModel = strings.Replace(e.CPUModel, " @", " of a host @", 1)
		e.CPUs = 4
		e.GOMAXPROCS = 4
		e.CPUQuota = 4
		e.StealPercent = 0

		if i == len(o.Hosts)-1 {
			e.Filesystem = "xfs"
		}

		us := float64(i)
		m.Hosts = append(m.Hosts, result.Host{
			Name:         name,
			Node:         uint64(i + 1),
			Environment:  e,
			Program:      strings.Repeat("0123456789abcdef", 4),
			Network:      result.HostNetwork{Congestion: "cubic", ReceiveBuffer: 212992, SendBuffer: 212992, MTU: 1500},
			ClockBoundUs: clockBoundUs/2 - us,
			RoundTripUs:  ladder(16, 210+us, 400+us),
			FsyncUs:      ladder(300, 410+10*us, 1900),
			Storage:      result.Storage{Verdict: result.StorageHonest},
			Notes:        []string{swappedNote(name)},
		})
	}

	m.Hosts = append(m.Hosts, result.Host{
		Name:        "local",
		Environment: m.Environment,
		Network:     result.HostNetwork{Congestion: "cubic", ReceiveBuffer: 212992, SendBuffer: 212992},
	})
}

// apart adds the clock uncertainty to the trials and stages of a multi-host result.
func (o Options) apart(s *result.Summary, trials []result.Trial) {
	if len(o.Hosts) == 0 {
		return
	}
	s.Calibration.Transports = nil // transports are not calibrated across hosts
	for i := range trials {
		trials[i].ClockBoundUs = clockBoundUs
	}
	for i := range s.Arms {
		s.Arms[i].StageClock.ErrorUs, s.Arms[i].FloorUs = clockBoundUs, nil
		for _, name := range o.Hosts {
			s.Arms[i].Validity = append(s.Arms[i].Validity, swappedNote(name))
		}
	}
}

func swappedNote(host string) string {
	return fmt.Sprintf("note: the host swapped 3 pages of memory (host %s)", host)
}
