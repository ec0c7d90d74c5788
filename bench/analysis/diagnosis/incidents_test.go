package diagnosis

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
)

// causeCodes returns the codes of the causes that the diagnosis reports.
func causeCodes(d Diagnosis) (codes []Code) {
	for _, c := range d.Reasons() {
		codes = append(codes, c.Code)
	}
	return codes
}

// The files in testdata were recorded on a real cluster, by "raftmark explain --admin --save" or by a benchmark. The
// list of the slowest requests was removed from each file. Each key below is a file name, in which "stopped" means
// paused with SIGSTOP. Each value has the expected causes and a part of the expected explanation.
func TestDiagnosisOfRecordedIncidents(t *testing.T) {
	for name, want := range map[string]struct {
		codes []Code
		text  string
	}{
		"healthy":                  {nil, "Nothing is wrong"},
		"leader-stopped":           {[]Code{Pause}, "101 ms every 1 s"},
		"stopped-and-slow-disk":    {[]Code{Disk, Pause}, "further cause is pause (node 3)"},
		"parent-quota":             {[]Code{CPU}, "quota throttled node 3"},
		"shaped-link":              {[]Code{Bandwidth}, "MB/s"},
		"closed-loop-on-slow-link": {[]Code{Bandwidth}, "kB/s"},
		"full-link-queue":          {[]Code{Bandwidth}, "kB/s"},
		"narrow-long-link":         {[]Code{Bandwidth, CPU}, "kB/s"},
		"lossy-link-cubic":         {[]Code{CongestionWindow, LinkLoss, CPU}, "queued behind the congestion window"},
		"lossy-link-bbr":           {[]Code{LinkDelay, LinkLoss, CPU}, "retransmitted"},
		"stopped-during-steal":     {[]Code{Pause}, "19 times"},
		"starved-log-writer":       {[]Code{CPU}, "for a CPU"},
		"delay-and-one-stall":      {[]Code{LinkDelay}, "A message takes"},
		"flush-after-restart":      {[]Code{Election}, "2 times"},
		"paced-compactions":        {[]Code{Compaction}, "during a compaction"},
		"one-way-delay":            {[]Code{LinkDelay}, "in one direction"},
		"delayed-reads":            {[]Code{LinkDelay}, "median read"},
		"large-reads":              {[]Code{CPU, LargeReads}, "140 MB/s"}, // on a busy host
		"large-values":             {[]Code{LargeValues}, "524 kB"},
	} {
		recordings, err := Read(filepath.Join("testdata", name+".json.gz"))
		if err != nil {
			t.Fatal(err)
		}
		d := Diagnose(recordings)
		d.Advise(nil)
		text := d.Headline()
		for _, c := range d.Causes() {
			text += " " + c.Evidence
			if c.Code != Unknown && (c.Advice != "") != c.Named {
				t.Errorf("%s: cause %s: got advice %q, want advice if and only if the cause is reported to the user", name, c.Code,
					c.Advice)
			}
		}
		if !slices.Equal(causeCodes(d), want.codes) || !strings.Contains(text, want.text) {
			t.Errorf("%s: got causes %v and text %s\nwant causes and text %+v", name, causeCodes(d), text, want)
		}
	}
}

func TestLargeReadsDoNotHidePacketLoss(t *testing.T) {
	for _, c := range []struct {
		file   string
		node   uint64
		kind   telemetry.Kind
		amount int64
	}{
		{"large-reads", 3, telemetry.Retransmits, 30}, // the node that serves the reads
		{"large-reads", 1, telemetry.Retransmits, 200},
		{"lossy-link-bbr", 2, telemetry.LargeRead, 1.4e9},
		{"lossy-link-cubic", 3, telemetry.LargeRead, 1.4e9},
	} {
		recordings, err := Read(filepath.Join("testdata", c.file+".json.gz"))
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range recordings[0].Nodes {
			if n.ID == c.node {
				n.Totals[c.kind] = c.amount
				n.Counts[c.kind] = 30
			}
		}
		if got := causeCodes(Diagnose(recordings)); !slices.Contains(got, LinkLoss) || !slices.Contains(got, LargeReads) {
			t.Errorf("%+v: got causes %v, want both link-loss and large-reads", c, got)
		}
	}
}

func TestHealthCausesRankAboveLatencyCauses(t *testing.T) {
	r := syntheticRecording(func(_ int, c *stageDurations,
		_ func(telemetry.Kind, uint64, time.Duration)) {
		c.fsync = 40 * ms
	})
	for _, want := range [][]Code{{MemberDown, Disk}, {NoQuorum}} {
		r.Members = []Member{{ID: 1}, {ID: 2, Down: want[0] == NoQuorum}, {ID: 3, Down: true}, {ID: 4, Learner: true}}
		if got := causeCodes(Diagnose([]Recording{r})); !slices.Equal(got, want) {
			t.Errorf("got causes %v, want %v", got, want)
		}
	}
}

// If the client dispatches a request on time but cannot send it because the leader has a backlog, the cause is the slow
// state machine. The client is the cause only if it dispatches the request late.
func TestBackpressureIsNotAttributedToClient(t *testing.T) {
	r := syntheticRecording(func(_ int, c *stageDurations, _ func(telemetry.Kind, uint64, time.Duration)) {
		c.lag = 500 * ms
		c.apply = 20 * ms
	})
	for lag, want := range map[Micros]Code{1: Apply, 500_000: Client} {
		for _, requests := range [][]Request{r.Body, r.Tail} {
			for i := range requests {
				requests[i].Dispatched, requests[i].Commit.Pending = requests[i].Intended+lag, backlogMin
			}
		}
		if got := causeCodes(Diagnose([]Recording{r})); !slices.Equal(got, []Code{want}) {
			t.Errorf("dispatch lag of %v: got causes %v, want %s", lag, got, want)
		}
	}
}

func TestTimedOutWriteHasCriticalPath(t *testing.T) {
	o := Observation{From: 2 * time.Second, To: 4 * time.Second}
	j := telemetry.Journal{Node: 1, Now: time.Hour, Voters: []uint64{1}}
	j.Series = []telemetry.Series{{Kind: telemetry.Proposed}, {Kind: telemetry.Held}, {Kind: telemetry.Applied}}
	for i := range uint64(400) { // the leader delays each write by 1 s, and the client times out after 500 ms
		at := time.Duration(i+1) * 10 * ms
		o.Operations = append(o.Operations, Operation{Intended: at, Sent: at, Done: at + 500*ms, Write: true})
		for k, from := range []time.Duration{at, at, at + time.Second} {
			m := telemetry.Mark{Term: 1, Index: i + 1, At: from, Until: at + time.Second}
			j.Series[k].Marks = append(j.Series[k].Marks, m)
		}
	}
	o.Journals = []Journal{{Journal: j}}
	if q := Digest(o).Body[0]; !slices.ContainsFunc(criticalPath(&q), func(s segment) bool { return s.stage == held }) {
		t.Errorf("got critical path %+v, want a path with the stage in which the leader delays the write (held)",
			criticalPath(&q))
	}
}

func TestElectionIsDetectedFromFollowerJournals(t *testing.T) {
	followerJournal := func(node uint64, terms ...uint64) Journal {
		s := telemetry.Series{Kind: telemetry.Received}
		for i, term := range terms {
			at := time.Duration(i+1)*200*ms - time.Duration(node)*ms
			s.Marks = append(s.Marks, telemetry.Mark{Term: term, Index: uint64(i + 1), At: at, Until: at})
		}
		return Journal{Node: node, Now: time.Second, Series: []telemetry.Series{s}}
	}
	for want, journals := range map[Code][]Journal{
		Election: {followerJournal(1, 1, 2)},
		"":       {followerJournal(1, 1, 2), followerJournal(2, 3)},
		// node 2 is already in term 3, so the term change at node 1 is only a replay of old entries
	} {
		d := Diagnose([]Recording{Digest(Observation{To: time.Second, Journals: journals})})
		if got, _ := d.Reason(); got.Code != want {
			t.Errorf("got main cause %+v, want %q", got, want)
		}
	}
}

func TestTimelineDerivesPausesMessagesAndMembers(t *testing.T) {
	at := func(index uint64, us Micros) mark { return mark{1, index, us, us} }
	tl := &timeline{
		measured: map[uint64][]telemetry.Kind{1: nil, 2: nil},
		voters:   []uint64{1, 2, 3},
		read:     map[uint64]Micros{1: 2e6, 2: 2e6},
		series: map[seriesKey][]mark{
			{1, telemetry.Pause, 0}:    {{at: 20_000, until: 60_000}},
			{1, telemetry.Appended, 0}: {{100, 1, 10, 10}, {5000, 3, 1000, 1000}},
			{1, telemetry.Sent, 2}:     {at(1, 10), at(3, 1000)},
			{2, telemetry.Received, 0}: {at(1, 20), at(3, 4000)},
			{2, telemetry.Wrote, 0}:    {at(1, 30), at(3, 4500)},
			{1, telemetry.Acked, 2}:    {at(1, 40), at(3, 5000)},
		},
	}
	if got := tl.silences(1, 0, 2e6); len(got) != 1 || got[0].From != 5000 || got[0].To != 60_000 {
		t.Errorf("got silent periods %+v, want one from the last acknowledgement to the end of the pause", got)
	}
	if got := tl.links(0, 2e6); len(got) != 1 || !slices.Equal(got[0].Messages, []Message{{5000, 3000, 500}}) {
		t.Errorf("got links %+v, want one link with one message of 5000 bytes", got)
	}
	if got := tl.members(0, 2e6); got[0].Down || got[1].Down || !got[2].Down {
		t.Errorf("got members %+v, want only node 3 to be down", got)
	}
}

func TestDigestKeepsCongestedTimePerLink(t *testing.T) {
	stage := []telemetry.Mark{{Term: 1, Index: 1, At: 2500 * ms, Until: 2500 * ms}}
	o := Observation{
		From: 2 * time.Second,
		To:   4 * time.Second,
		Journals: []Journal{{
			Node: 1,
			Now:  time.Hour,
			Series: []telemetry.Series{
				{Kind: telemetry.Sent, Peer: 2, Marks: stage}, {Kind: telemetry.Sent, Peer: 3, Marks: stage},
				{Kind: telemetry.Congested, Peer: 2, Marks: []telemetry.Mark{{At: time.Second, Until: 3500 * ms}}},
			},
		}},
	}

	for _, node := range []uint64{2, 3} {
		o.Journals = append(o.Journals, Journal{
			Node:   node,
			Now:    time.Hour,
			Series: []telemetry.Series{{Kind: telemetry.Received, Marks: stage}},
		})
	}

	if links := Digest(o).Links; len(links) != 2 || links[0].Congested != 1_500_000 || links[1].Congested != 0 {
		t.Errorf("got links %+v, want 1.5 s of congestion to node 2 and none to node 3", links)
	}
}
