package collect

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/adminhttp"
	"github.com/raftmark/raftmark/internal/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/node/telemetry"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
)

// Seen holds the data collected from a running cluster.
type Seen struct {
	Name      string // the cluster's name
	Recording diagnosis.Recording
	Settings  diagnosis.Settings // the leader's settings
	Notes     []string           // warnings about nodes that did not respond
	// MissingLeader is the ID of a leader whose admin port was not reached, or 0.
	MissingLeader uint64
}

// Diagnose diagnoses the collected data and adds advice.
func (s *Seen) Diagnose() diagnosis.Diagnosis {
	d := diagnosis.Diagnose([]diagnosis.Recording{s.Recording})
	d.Advise(s.Settings)
	d.Notes = append(d.Notes, s.Notes...)
	return d
}

// Cluster collects telemetry from a running cluster without adding load. One admin address is enough if the cluster's
// membership lists the others.
func Cluster(
	ctx context.Context, admins []string, credentials access.Credentials, duration time.Duration,
) (Seen, error) {
	clk := clock.New()
	client := &http.Client{Transport: adminhttp.NewTransport(&http.Transport{}, credentials), Timeout: requestTimeout}
	defer client.CloseIdleConnections()

	members, failures := findMembers(ctx, client, clk, admins, nil)
	if len(members) == 0 {
		return Seen{}, errors.Join(failures...)
	}

	seen := Seen{Name: members[0].Cluster}
	var sources []Source
	var sampled []member
	for _, m := range members {
		if m.Node == m.Raft.Leader || seen.Settings == nil {
			seen.Settings = diagnosis.SettingsOf(m.Config)
		}
		source, err := synchronized(ctx, Admin(client, m.address), clk)
		var rejected *adminhttp.StatusError
		switch {
		case err == nil:
			sources = append(sources, source)
		case errors.As(err, &rejected) && rejected.Code == http.StatusNotFound: // earlier releases have no /telemetry
			sampled = append(sampled, m)
		default:
			failures = append(failures, fmt.Errorf("read the telemetry of node %d: %w", m.Node, err))
		}
	}

	if len(sources)+len(sampled) == 0 {
		return Seen{}, errors.Join(failures...)
	}

	c := Start(ctx, sources)
	o := diagnosis.Observation{From: clk.Now()}
	err := await.Pause(ctx, duration)
	o.To = clk.Now()
	c.Stop()
	if err != nil {
		return Seen{}, err
	}

	o.Journals, failures = c.Journals(), append(failures, c.errs...)
	for _, m := range sampled {
		j, err := stageSamples(ctx, client, m)
		failures = append(failures, err)
		if err == nil {
			o.Journals = append(o.Journals, j)
		}
	}

	seen.Recording = diagnosis.Digest(o)
	seen.Recording.Arm = seen.Name
	seen.Recording.Sampled = len(sampled) > 0
	if seen.Recording.Sampled { // sample counts do not measure throughput
		seen.Recording.Offered = 0
		seen.Recording.Completed = 0
	}
	if err := seen.checkHealth(ctx, members, func() []member {
		now, _ := findMembers(ctx, client, clk, admins, members)
		return now
	}); err != nil {
		return Seen{}, err
	}

	for _, err := range failures {
		if err != nil {
			seen.Notes = append(seen.Notes, fmt.Sprintf("A node's part is missing: %v.", err))
		}
	}
	return seen, nil
}

// synchronized estimates the node's clock offset from the fastest of several round trips, and sets s.Clock.
func synchronized(ctx context.Context, s Source, clk clock.Clock) (Source, error) {
	offset := time.Duration(0)
	bound := time.Duration(1 << 62)
	for range 5 {
		before := clk.Now()
		data, err := s.Read(ctx, 1<<62)
		after := clk.Now()
		if err != nil {
			return s, err
		}

		j, err := telemetry.DecodeHeader(data)
		if err != nil {
			return s, err
		}

		if j.Now >= before && j.Now <= after { // the node shares this host's clock
			return s, nil
		}
		if half := (after - before) / 2; half < bound {
			offset = before + half - j.Now
			bound = half
		}
	}

	s.Clock = func(at time.Duration) (time.Duration, time.Duration) { return at + offset, bound }
	return s, nil
}

// stageSamples reads GET /stages from a node of an earlier release, and converts the response to a journal.
func stageSamples(ctx context.Context, client *http.Client, m member) (diagnosis.Journal, error) {
	var answer server.StagesAnswer
	if err := adminhttp.Call(ctx, client, http.MethodGet, m.address, "/stages", nil, &answer); err != nil {
		return diagnosis.Journal{}, fmt.Errorf("read the stages of node %d: %w", m.Node, err)
	}

	j := diagnosis.Journal{Journal: telemetry.Journal{Node: m.Node}, Offset: time.Duration(answer.StartedNs)}
	// The replica starts shortly after its node. If StartedNs contradicts that, it comes from another host's clock.
	if after := j.Offset - (m.asked - m.UptimeNs); after < -time.Second || after > time.Minute {
		j.Offset = m.asked - m.UptimeNs
		j.ClockError = time.Minute
	}

	j.Now = 1 << 62 // treat the samples as covering the whole observation window
	for _, id := range answer.Voters {
		j.Voters = append(j.Voters, uint64(id))
	}

	for _, t := range answer.Traces {
		add := func(kind telemetry.Kind, peer uint64, at, until time.Duration) {
			if at == replica.NotSeen || until == replica.NotSeen {
				return
			}
			i := slices.IndexFunc(j.Series, func(s telemetry.Series) bool { return s.Kind == kind && s.Peer == peer })
			if i < 0 {
				i, j.Series = len(j.Series), append(j.Series, telemetry.Series{Kind: kind, Peer: peer})
			}
			j.Series[i].Marks = append(j.Series[i].Marks,
				telemetry.Mark{Term: uint64(t.ID.Term), Index: uint64(t.ID.Index), At: at, Until: until})
		}
		add(telemetry.Proposed, 0, t.Proposed, t.Appended)
		add(telemetry.Received, 0, t.Received, t.Received)
		add(telemetry.Wrote, 0, t.Writing, t.Durable)

		if t.Proposed != replica.NotSeen {
			add(telemetry.Committed, 0, t.Committed, t.Committed)
			ready := t.Committed
			if t.Durable <= t.Applied { // otherwise the leader applied the entry before its fsync finished
				ready = max(ready, t.Durable)
			}
			add(telemetry.Applied, 0, ready, t.Applied)
		}

		for _, p := range t.Peers {
			add(telemetry.Sent, uint64(p.ID), p.Sent, p.Sent)
			add(telemetry.Acked, uint64(p.ID), p.Acked, p.Acked)
		}
	}

	return j, nil
}
