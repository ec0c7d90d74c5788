package transports

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/exchange"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/stats"
)

// Measure executes all runs. A run starts the endpoints of all arms, and measures each point (test case) on one arm
// after another, so that drift in host performance affects all arms equally (see R18 in
// docs/contributing/rules.md). The order of the arms rotates with each point and each run. Idle arms send only a
// few keepalives per second.
func (k *Kind) Measure(ctx context.Context) error {
	var took time.Duration
	return k.EachRound(ctx, func(number int, _ []*experiment.Arm) error {
		if err := k.Afford(number, took); err != nil {
			return err
		}

		started := time.Now()
		k.Progress.BeginRun(fmt.Sprintf("%d transports", len(k.Arms)))
		k.Progress.Phase(observe.PhaseStart, 0, 0)
		err := k.InDir(fmt.Sprintf("run%d", number), func(dir string) (bool, error) {
			return true, k.exchangeRun(ctx, number, dir)
		})
		if err != nil {
			return fmt.Errorf("run %d: %w", number, err)
		}

		for _, arm := range k.Arms {
			arm.Scenario.Runs = max(arm.Scenario.Runs, number)
		}
		took = time.Since(started)
		k.Progress.EndRun(took)
		return nil
	})
}

// turn returns the index of the arm to measure at the given position, for the given run and point. n is the number of
// arms.
func turn(place, n, run, point int) int {
	if (run+point/n)%2 == 1 { // reverse every second rotation
		place = n - 1 - place
	}
	return (place + point) % n
}

func (k *Kind) exchangeRun(ctx context.Context, number int, dir string) (err error) {
	pairs := make([]*exchange.Pair, len(k.Arms))
	defer func() {
		for i, pair := range pairs {
			if pair != nil {
				err = errors.Join(err, ofArm(k.Arms[i], pair.Close()))
			}
		}
	}()

	most := 0
	for i, arm := range k.Arms {
		if pairs[i], err = k.startPair(ctx, arm, dir); err != nil {
			return ofArm(arm, err)
		}
		most = max(most, len(pointsOf(arm.Scenario.Exchange)))
	}

	for point := range most {
		for place := range k.Arms {
			i := turn(place, len(k.Arms), number, point)
			arm := k.Arms[i]
			points := pointsOf(arm.Scenario.Exchange)
			if point >= len(points) {
				continue
			}
			k.Progress.Phase(points[point].String(), point+1, most)
			if err := k.arms[arm].measure(ctx, pairs[i], number, points[point]); err != nil {
				return ofArm(arm, err)
			}
		}
	}

	return nil
}

// ofArm prefixes an error with the name of the arm.
func ofArm(arm *experiment.Arm, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", arm.Name, err)
}

func (k *Kind) startPair(ctx context.Context, arm *experiment.Arm, dir string) (*exchange.Pair, error) {
	dir = filepath.Join(dir, arm.FileName())
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("create the endpoints' directory: %w", err)
	}
	boot, cancel := context.WithTimeout(ctx, experiment.BootMax)
	defer cancel()
	config := scenario.TransportConfig(arm.Scenario)
	config.DeadPeerTimeout = 30 * time.Second // no peer fails here, and a stall of the host must not close a connection
	return exchange.Start(boot, exchange.Options{
		Executable: k.Executable,
		Dir:        dir,
		Config:     config,
	})
}

// measure measures and records one point. A lost message invalidates the arm, but is not an error, so that the other
// arms continue.
func (x *record) measure(ctx context.Context, pair *exchange.Pair, run int, p point) error {
	if p.skipped != "" {
		return nil
	}

	var err error
	row := newRow(x.arm.Name, run)
	switch {
	case p.loop != nil:
		var c exchange.Cell
		if c, err = pair.Loop(ctx, *p.loop); err == nil {
			x.addLoop(row, p.loop, c)
		}
	case p.beat != nil:
		var b exchange.Beats
		if b, err = pair.Beat(ctx, *p.beat); err == nil {
			x.addBeats(row, p.beat, b)
		}
	case p.connect != nil:
		var c exchange.Connections
		if c, err = pair.Connect(ctx, *p.connect); err == nil {
			x.addConnections(row, p.connect, c)
		}
	}
	if err == nil {
		err = x.noteSettings(ctx, pair, p)
	}
	if errors.Is(err, exchange.ErrLost) {
		x.arm.Report(finding.MessageLost, run, finding.Values{finding.At: p, finding.Detail: err})
		return nil
	}

	return err
}

// String describes the point.
func (p point) String() string {
	switch {
	case p.loop != nil:
		return fmt.Sprintf("%s %s x %d", p.loop.Mode, quantity.FormatBytes(p.loop.SizeBytes), p.loop.InFlight)
	case p.beat != nil:
		return fmt.Sprintf("heartbeats, %s", p.beat.Background)
	case p.connect.Again:
		return "connect again"
	default:
		return "connect"
	}
}

func newRow(arm string, run int) *result.ExchangeRow {
	return &result.ExchangeRow{
		Arm:             arm,
		Run:             run,
		PerS:            -1,
		BytesPerS:       -1,
		P50Us:           -1,
		P90Us:           -1,
		P99Us:           -1,
		P999Us:          -1,
		MaxUs:           -1,
		LagP99Us:        -1,
		SnapshotUs:      -1,
		CPUUs:           -1,
		SoftirqUs:       -1,
		Allocs:          -1,
		AllocBytes:      -1,
		SocketBytes:     -1,
		Segments:        -1,
		SendCalls:       -1,
		ReadCalls:       -1,
		Retransmits:     -1,
		LoopbackBytes:   -1,
		LoopbackPackets: -1,
		Foreign:         -1,
	}
}

// Kind implements the experiment that measures transports without Raft.
type Kind struct {
	*experiment.Experiment
	arms map[*experiment.Arm]*record
}

// New returns the Kind for an experiment. Each run covers all arms.
func New(e *experiment.Experiment) *Kind {
	e.Runs = e.Scenario.Runs
	arms := experiment.Each(e, func(arm *experiment.Arm) *record {
		x := &record{arm: arm}
		experiment.Track(e, &x.measurements)
		return x
	})
	return &Kind{Experiment: e, arms: arms}
}

// Summarise summarizes an arm.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	exchange, findings := k.arms[arm].summary()
	sum.Exchange = exchange
	sum.NodeSettings = k.arms[arm].Used.Groups
	return slices.Concat(arm.Findings, findings, k.arms[arm].Used.Warnings)
}

// Write writes the rows of all arms.
func (k *Kind) Write(out *result.Writer) error { return out.WriteExchange(k.Rows()) }

// point is one test case. Exactly one of loop, beat and connect is set.
type point struct {
	loop    *exchange.Loop
	beat    *exchange.Beat
	connect *exchange.Connect
	// skipped is the reason why a loop is skipped.
	skipped string
}

// pointsOf returns the points of a run, in order.
func pointsOf(x *scenario.Exchange) []point {
	var points []point
	for _, n := range x.InFlight {
		for _, size := range x.Sizes {
			p := point{loop: loopOf(x, exchange.Echo, int(size), n)}
			if window := n * int(size); window > scenario.ExchangeWindowMax {
				p.skipped = fmt.Sprintf("%d MiB in flight exceed %d MiB, half of a transport's per-peer queue",
					window>>20, scenario.ExchangeWindowMax>>20)
			}
			points = append(points, p)
		}
	}

	for _, size := range x.Sizes {
		points = append(points, point{loop: loopOf(x, exchange.Stream, int(size), exchange.StreamWindow(int(size)))})
	}
	for _, beside := range []exchange.Background{
		exchange.Idle, exchange.Append, exchange.Snapshot, exchange.OneLane,
	} {
		points = append(points, point{beat: &exchange.Beat{
			Background:    beside,
			Every:         time.Duration(x.HeartbeatEvery),
			Duration:      time.Duration(x.Lanes),
			SnapshotBytes: int(x.Snapshot),
		}})
	}

	for _, again := range []bool{false, true} {
		points = append(points, point{connect: &exchange.Connect{Count: x.Connections, Again: again}})
	}
	return points
}

func loopOf(x *scenario.Exchange, mode exchange.Mode, size, inFlight int) *exchange.Loop {
	return &exchange.Loop{
		Mode:      mode,
		SizeBytes: size,
		InFlight:  inFlight,
		Warmup:    time.Duration(x.Warmup),
		Duration:  time.Duration(x.Duration),
	}
}

// The transport benchmark uses closed loops, which slow down under interference without reporting an error. A row is
// excluded if other processes used more CPU time than result.ExchangeForeignMax allows. The result is invalid if the
// excluded fraction exceeds disturbedMax of all rows, or disturbedPointMax of one point's runs.
const (
	disturbedMax      = 0.10
	disturbedPointMax = 1.0 / 3
)

// key returns the point's rowKey.
func (p point) key() rowKey {
	switch {
	case p.loop != nil:
		return rowKey{mode: string(p.loop.Mode), size: p.loop.SizeBytes, inFlight: p.loop.InFlight}
	case p.beat != nil:
		return rowKey{mode: result.ModeHeartbeat, beside: string(p.beat.Background), inFlight: 1}
	case p.connect.Again:
		return rowKey{mode: result.ModeConnect, beside: result.ConnectAgain}
	default:
		return rowKey{mode: result.ModeConnect, beside: result.ConnectFresh}
	}
}

// disturbed returns the findings about the rows that were excluded because of interference, and about too few runs for
// a confidence interval. The parameter out holds the number of excluded rows per point.
func (x *record) disturbed(out map[rowKey]int) (findings []result.Finding) {
	all := 0
	known := false
	for i := range x.Rows {
		known = known || x.Rows[i].Foreign >= 0
	}

	for _, p := range pointsOf(x.arm.Scenario.Exchange) {
		n := out[p.key()]
		all += n
		if runs := x.arm.Scenario.Runs; float64(n) > disturbedPointMax*float64(runs) {
			findings = append(findings, result.NewFinding(finding.PointDisturbed, 0,
				finding.Values{finding.At: p, "percent": 100 * result.ExchangeForeignMax, "disturbed": n, "runs": runs}))
		}
	}

	excluded := result.NewFinding(finding.RowsDisturbed, 0,
		finding.Values{"disturbed": all, "rows": len(x.Rows), "percent": 100 * result.ExchangeForeignMax})
	switch {
	case !known:
		findings = append(findings, result.NewFinding(finding.InterferenceUnknown, 0, nil))
	case float64(all) > disturbedMax*float64(len(x.Rows)):
		findings = append(findings, excluded)
	case all > 0:
		findings = append(findings, observe.As(result.SeverityWarning, excluded)...)
	}

	if runs, least := x.arm.Scenario.Runs, stats.MinSample(0.5); runs < least {
		findings = append(findings, result.NewFinding(finding.TooFewRuns, 0, finding.Values{"runs": runs, "min": least}))
	}
	return findings
}

// Rows returns the rows of all arms.
func (k *Kind) Rows() (rows []result.ExchangeRow) {
	for _, arm := range k.Arms {
		rows = append(rows, k.arms[arm].Rows...)
	}
	return rows
}
