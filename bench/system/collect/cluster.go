package collect

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/server/adminhttp"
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
	for _, m := range members {
		if m.Node == m.Raft.Leader || seen.Settings == nil {
			seen.Settings = diagnosis.SettingsOf(m.Config)
		}
		source, err := synchronized(ctx, Admin(client, m.address), clk)
		if err != nil {
			failures = append(failures, fmt.Errorf("read the telemetry of node %d: %w", m.Node, err))
			continue
		}
		sources = append(sources, source)
	}

	if len(sources) == 0 {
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

	o.Journals = c.Journals()
	failures = append(failures, c.errs...)

	seen.Recording = diagnosis.Digest(o)
	seen.Recording.Arm = seen.Name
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
