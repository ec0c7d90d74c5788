package election

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

var crashesPerCase = flag.Int("contests", 300, "leader crashes per case of TestSimultaneousPreVotesNeedOneTerm")

// electionCase describes a leader crash after which several followers may start a pre-vote at about the same time.
type electionCase struct {
	name            string
	servers         int
	model           Model
	timeouts        Timeouts
	alignedTicks    bool // all servers tick at the same instants, as after a host pause
	followerCrashes bool // a follower crashes together with the leader
	// If tieWinnerCrashes is set, the server with the highest ID crashes right after it sends its pre-vote requests. That
	// server would otherwise win a tie between simultaneous pre-votes.
	tieWinnerCrashes bool
}

// run returns the time from the leader's crash to the next leader's first commit, and the number of terms that passed.
func (test electionCase) run(t *testing.T, seed uint64) (time.Duration, raft.Term) {
	t.Helper()
	c, err := newCluster(Arm{
		Name:       test.name,
		Timeouts:   test.timeouts,
		Protocol:   product(),
		Priorities: Equal,
		Model:      test.model,
		servers:    test.servers,
		heartbeat:  50 * time.Millisecond,
	}, vanishTick, seed)
	if err == nil {
		err = c.prologue()
	}
	if err != nil {
		t.Fatal(err)
	}

	c.start()
	if test.alignedTicks {
		for i := range c.ticks {
			c.ticks[i].at = 0
		}
	}

	crashTime := 100*time.Millisecond + uniform(c.rng, 0, 50*time.Millisecond)
	for c.next() <= crashTime {
		c.advance()
	}

	term := c.nodes[0].Seen.Term
	tieWinner := &c.nodes[test.servers-1]
	c.crash(0)
	if test.followerCrashes {
		c.crash(1)
	}

	for c.err == nil && c.now < time.Minute {
		c.advance()
		if test.tieWinnerCrashes && tieWinner.Up() && tieWinner.Seen.Role == raft.PreCandidate {
			c.crash(test.servers - 1)
		}
		for i := range c.nodes[:c.size] {
			if n := &c.nodes[i]; n.Leads() && n.Core.TermCommitted() {
				return c.now - crashTime, n.Core.Term() - term
			}
		}
	}

	t.Fatalf("seed %d: no leader after %v: %v", seed, c.now, c.err)
	return 0, 0
}

// TestSimultaneousPreVotesNeedOneTerm checks that few elections need a second term. With -v, it prints the number of
// such elections and the outage percentiles.
func TestSimultaneousPreVotesNeedOneTerm(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	lan := Model{
		OneWayMin: 50 * time.Microsecond,
		OneWayMax: 400 * time.Microsecond,
		SyncMin:   500 * time.Microsecond,
		SyncMax:   4 * time.Millisecond,
	}

	slowDisk := lan
	wan := lan
	slowDisk.SyncMax = 40 * time.Millisecond
	wan.OneWayMin = 25 * time.Millisecond
	wan.OneWayMax = 26 * time.Millisecond
	defaultTimeouts := ms(150, 300)
	equalTimeouts := ms(150, 150)
	trials := *crashesPerCase

	for _, c := range []struct {
		electionCase
		secondTermPercentMax int           // maximum percentage of elections that need a second term
		outageMax            time.Duration // 0 means no limit
	}{
		{name: "3 servers on a LAN", servers: 3, model: lan, timeouts: defaultTimeouts},
		{
			name:         "3 servers on a LAN, aligned ticks",
			servers:      3,
			model:        lan,
			timeouts:     defaultTimeouts,
			alignedTicks: true,
		},
		{
			name:         "3 servers, equal timeouts",
			servers:      3,
			model:        lan,
			timeouts:     equalTimeouts,
			alignedTicks: true,
		},
		{
			name:         "3 servers, slow disk, aligned ticks",
			servers:      3,
			model:        slowDisk,
			timeouts:     defaultTimeouts,
			alignedTicks: true,
		},
		{name: "3 servers on a WAN", servers: 3, model: wan, timeouts: defaultTimeouts},
		{
			name:                 "5 servers on a LAN, aligned ticks",
			servers:              5,
			model:                lan,
			timeouts:             defaultTimeouts,
			alignedTicks:         true,
			secondTermPercentMax: 1,
		},
		{
			name: "5 servers on a WAN", servers: 5, model: wan, timeouts: defaultTimeouts,
			secondTermPercentMax: 1,
		},
		{
			name:            "5 servers on a WAN, a follower also crashes",
			servers:         5,
			model:           wan,
			timeouts:        defaultTimeouts,
			followerCrashes: true,
		},
		{
			name:                 "5 servers on a WAN, tie winner crashes",
			servers:              5,
			model:                wan,
			timeouts:             defaultTimeouts,
			tieWinnerCrashes:     true,
			secondTermPercentMax: 1,
		},
		{
			name:             "5 servers, equal timeouts, tie winner crashes",
			servers:          5,
			model:            lan,
			timeouts:         equalTimeouts,
			alignedTicks:     true,
			tieWinnerCrashes: true,
			outageMax:        190 * time.Millisecond, // one election timeout, a wait of two ticks, and four fsyncs
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			outages := make([]time.Duration, trials)
			secondTerms := 0
			for i := range outages {
				var terms raft.Term
				outages[i], terms = c.run(t, uint64(i+1))
				if terms > 1 {
					secondTerms++
				}
			}
			slices.Sort(outages)
			t.Logf("%d of %d elections needed a second term; outage p50 %d ms, p99 %d ms", secondTerms, trials,
				outages[trials/2].Milliseconds(), outages[trials*99/100].Milliseconds())
			if secondTerms*100 > c.secondTermPercentMax*trials {
				t.Errorf("%d of %d elections needed a second term, want at most %d%%", secondTerms, trials, c.secondTermPercentMax)
			}
			if longestOutage := outages[trials-1]; c.outageMax > 0 && longestOutage > c.outageMax {
				t.Errorf("maximum outage %v, want at most %v", longestOutage, c.outageMax)
			}
		})
	}
}
