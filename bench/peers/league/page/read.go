package page

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/finding"
)

// DataFile is the file that holds all results of a failover comparison.
const DataFile = "league.json"

// The versions of DataFile. The package comment describes them.
const (
	schema1 = "raftmark.league/1"
	schema2 = "raftmark.league/2"
)

// ErrEmpty means that the directory has no finished measurement.
var ErrEmpty = errors.New("nothing was measured yet")

// League holds the results of a failover comparison and the descriptions of the servers. A cell is one combination of
// server, configuration and fault kind, and a row is the result of one cell.
type League struct {
	dir      string
	products []product.Product
	rows     []*Row               // sorted by fault, server (shortest outage first) and settings
	missing  map[string]string    // reasons why measurements are missing, by cell or server name
	probes   []*proberecord.Probe // in the order of their file names
	earlier  *League              // rows from older methodology versions, or nil
}

// data is the content of league.json.
type data struct {
	Schema  string            `json:"schema"`
	Rows    []*Row            `json:"rows"`
	Missing map[string]string `json:"missing,omitempty"`
}

// Read reads the finished cells in dir. It adds any rows from league.json that have no cell in dir, such as rows
// measured on another host.
func Read(dir string, products []product.Product) (*League, error) {
	l := &League{dir: dir, products: products}
	entries, err := os.ReadDir(filepath.Join(dir, study.CellsDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read league: %w", err)
	}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		row, err := l.readCell(filepath.Join(dir, study.CellsDir, e.Name()))
		if err != nil {
			return nil, fmt.Errorf("read league: %w", err)
		}
		l.rows = append(l.rows, row)
	}
	if err := errors.Join(l.readData(), l.readProbes()); err != nil {
		return nil, fmt.Errorf("read league: %w", err)
	}
	if len(l.rows) == 0 {
		return nil, fmt.Errorf("read league: %s: %w", dir, ErrEmpty)
	}
	l.split()
	return l, nil
}

// split keeps the rows of the newest methodology version, moves the others to l.earlier, and sorts both.
func (l *League) split() {
	all := l.rows
	latest := slices.MaxFunc(all, func(a, b *Row) int { return a.method() - b.method() }).method()
	l.rows = slices.DeleteFunc(slices.Clone(all), func(r *Row) bool { return r.method() != latest })
	if len(l.rows) < len(all) {
		l.earlier = &League{dir: l.dir, products: l.products, missing: l.missing}
		l.earlier.rows = slices.DeleteFunc(all, func(r *Row) bool { return r.method() == latest })
		l.earlier.split()
	}
	l.sort(func(r *Row) int {
		return slices.IndexFunc(l.products, func(p product.Product) bool { return p.Name == r.Server })
	})
	ranked := l.servers()
	l.sort(func(r *Row) int { return slices.Index(ranked, r.Server) })
}

// sort orders the rows by fault, then by the rank that the place function returns, then by settings.
func (l *League) sort(place func(*Row) int) {
	faults := league.Faults()
	slices.SortStableFunc(l.rows, func(a, b *Row) int {
		return cmp.Or(slices.Index(faults, a.Fault)-slices.Index(faults, b.Fault), place(a)-place(b),
			strings.Compare(l.settings(a), l.settings(b)))
	})
}

// readData merges league.json into l. It adds the rows that have no valid cell in the directory, and the reasons for
// missing rows. A row that lost writes, even an invalid one, is never replaced by a row that lost fewer.
func (l *League) readData() error {
	text, err := os.ReadFile(filepath.Join(l.dir, DataFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var d data
	if err == nil {
		if err = json.Unmarshal(text, &d); err == nil && d.Schema != schema1 && d.Schema != schema2 {
			err = fmt.Errorf("schema %q: this version reads %s and %s", d.Schema, schema1, schema2)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", DataFile, err)
		}
	}
	for _, r := range d.Rows {
		i := slices.IndexFunc(l.rows, func(own *Row) bool {
			return own.method() == r.method() && own.is(r.Server, r.settings(), r.Fault)
		})
		if i < 0 {
			l.rows = append(l.rows, r)
		} else if own := l.rows[i]; !own.valid() && (r.Lost > own.Lost || r.valid() && r.Lost == own.Lost) {
			l.rows[i] = r
		}
	}
	noted, err := league.Missing(l.dir)
	if err != nil {
		return err
	}
	l.missing = map[string]string{}
	maps.Copy(l.missing, d.Missing)
	maps.Copy(l.missing, noted)
	return nil
}

// readCell converts a cell's result to a row.
func (l *League) readCell(dir string) (*Row, error) {
	stored, err := result.Open(dir)
	if err != nil {
		return nil, err
	}
	if len(stored.Summary.Arms) != 1 || len(stored.Summary.Arms[0].Faults) != 1 {
		return nil, fmt.Errorf("%s: want one server and one kind of fault", dir)
	}
	arm, m := &stored.Summary.Arms[0], &stored.Manifest
	r := &Row{
		Fault: arm.Faults[0].Kind, Planned: planned(arm), Acked: arm.Safety.Acked, Lost: arm.Safety.Lost,
		Unsure: arm.Safety.Linearizable == result.SafetyUnknown || arm.Safety.Checkable < arm.Safety.Acked,
		Notes:  arm.Reasons(), Started: m.Started, Build: m.Version,
		Machine: Machine{
			System: m.Environment.OS + " " + m.Environment.Kernel, Processors: m.Environment.CPUs, Model: m.Environment.CPUModel,
			Memory: m.Environment.MemoryBytes, Filesystem: m.Environment.Filesystem, Virtual: m.Environment.Virtual != "",
		},
	}
	if len(m.Commit) >= 7 && m.Commit != m.Version {
		r.Build = m.Commit[:7]
	}
	r.identify(filepath.Base(dir))
	if len(m.Service) > 0 { // strip the title that precedes the version
		r.Version = strings.TrimPrefix(m.Service[0].Program, strings.ToLower(l.of(r.Server).Title)+" ")
	}
	for i, t := range stored.Trials {
		wait := t.OutageMs
		if untilHealed(t) {
			r.Endless, wait = append(r.Endless, i+1), float64(t.HealUs-t.LastAckUs)/1e3
		}
		r.WaitsMs = append(r.WaitsMs, wait)
	}
	late, unsettled := false, false
	for _, f := range stored.Summary.Findings {
		switch f.Code {
		case finding.OutageUnfinished:
			if trial, ok := f.Values[finding.Trial].(float64); ok && !slices.Contains(r.Endless, int(trial)) {
				r.Endless = append(r.Endless, int(trial))
			}
		case finding.NotSettled:
			unsettled = true
		case finding.GeneratorLate, finding.LateSends, finding.GeneratorPaused:
			late = late || f.Noise() || f.Values[finding.Fault] == nil // overload lowers the severity to a warning
		}
	}
	if r.Void = void(r, arm, late); r.Void == "" && unsettled {
		r.Void = fmt.Sprintf("the cluster did not recover after %d of %d trials", len(r.WaitsMs), r.Planned)
	}
	return r, nil
}

var methodSuffix = regexp.MustCompile(`-m(\d{1,4})$`)

// identify sets the server, the settings and the methodology version from the name of the row's cell.
func (r *Row) identify(name string) {
	if found := methodSuffix.FindStringSubmatch(name); found != nil {
		r.Method, _ = strconv.Atoi(found[1]) // cannot fail: at most four digits
		name = strings.TrimSuffix(name, found[0])
	}
	r.Server = strings.TrimSuffix(name, "-"+r.Fault)
	for _, c := range []league.Cell{{}, {Tuned: true}, {Tuned: true, Short: true}, {Shipped: true}} {
		if server, ok := strings.CutSuffix(r.Server, "-"+c.Settings()); ok {
			r.Server, r.Tuned, r.Short, r.Shipped = server, c.Tuned, c.Short, c.Shipped
			return
		}
	}
}

// waitedShare is the fraction of a fault's duration that an outage must cover to count as lasting until the fault was
// healed. It is below 1 because requests in flight are still answered after the fault begins.
const waitedShare = .9

// untilHealed reports whether the outage lasted until the benchmark healed the fault, which means that there was no
// failover. It returns false if all nodes lost power, because no failover is possible then.
func untilHealed(t result.Trial) bool {
	return t.Kind != faultkind.PowerLoss && t.HealUs >= 0 && t.FirstAckUs >= t.HealUs &&
		float64(t.HealUs-t.LastAckUs) >= waitedShare*float64(t.HealUs-t.InjectUs)
}

// planned returns the number of trials in the scenario.
func planned(arm *result.Arm) int {
	faults, _ := arm.Config["faults"].([]any)
	for _, f := range faults {
		if fault, ok := f.(map[string]any); ok {
			n, _ := fault["trials"].(float64)
			return int(n)
		}
	}
	return arm.Faults[0].Trials
}

// The maximum lag of the load generator or the emulator, in milliseconds and as a fraction of the median outage.
const (
	lateMaxMs    = 5
	lateShareMax = .01
)

// void returns the reason why the outages of a row are invalid, or "". The benchmark's own send lag limit is relative
// to the response time, which is too strict for outages that last seconds. If generatorLate is set, void therefore
// applies the looser limits lateMaxMs and lateShareMax.
func void(r *Row, arm *result.Arm, generatorLate bool) string {
	if len(r.WaitsMs) == 0 {
		return "no trial was completed"
	}
	lateMax := min(lateMaxMs, lateShareMax*r.median())
	for _, wire := range arm.Network {
		if late := wire.LateUs.P99 / 1e3; late > lateMax {
			return fmt.Sprintf("the host was too busy: the network emulator delivered packets %.0f ms late", late)
		}
		if wire.LostByWire > 0 {
			return "the host was too busy: the network emulator dropped packets"
		}
	}
	if !generatorLate {
		return ""
	}
	if arm.Steady == nil || arm.Steady.SendLagUs.P99 == nil {
		return "the host was too busy: the load generator was late"
	}
	if late := *arm.Steady.SendLagUs.P99 / 1e3; late > lateMax {
		return fmt.Sprintf("the host was too busy: the load generator was %.0f ms late", late)
	}
	return ""
}
