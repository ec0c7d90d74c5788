package workloads

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/loadgen"
)

// The properties of YCSB's CoreWorkload that describe the operations, and the records.
var (
	operationKeys = []string{
		"readproportion", "updateproportion", "insertproportion", "scanproportion", "readmodifywriteproportion",
		"requestdistribution", "insertorder",
	}
	recordKeys = []string{"fieldcount", "fieldlength", "minfieldlength", "fieldlengthdistribution"}
)

// isYCSB reports whether the file has one of the main properties of YCSB's CoreWorkload.
func (p *properties) isYCSB() bool {
	return p.has("workload", "recordcount", "operationcount") || p.has(operationKeys...) || p.has(recordKeys...)
}

// applyTo converts the properties of YCSB's CoreWorkload. Absent ones keep the values of the earlier layers, or else
// have YCSB's defaults.
func (p *properties) applyTo(m *Merged) error {
	class := p.text("workload", "core")
	p.need(strings.EqualFold(class, "core") || strings.HasSuffix(strings.ToLower("."+class), ".coreworkload"),
		"workload", class, "site.ycsb.workloads.CoreWorkload, or core as in go-ycsb")

	w := &m.Workload
	if p.takesDefault(m, "Preload") {
		w.Preload = true
		m.Origins["Preload"] = strings.Join(p.files, ", ") + ": YCSB's load phase"
	}

	defaultKeys := p.takesDefault(m, "Keys")
	if defaultKeys || p.has("recordcount") {
		w.Keys = p.count("recordcount", "1000", loadgen.KeysMax)
		m.Origins["Keys"] = p.origin("recordcount")
	}
	if defaultKeys && !p.has("recordcount") {
		p.note("recordcount is missing, so the default is %d records", w.Keys)
	}

	if p.takesDefault(m, "ReadShare") || p.has(operationKeys...) {
		p.convertOperations(m)
	}
	if p.takesDefault(m, "Scatter") || p.has("insertorder") {
		w.Scatter = p.oneOf("insertorder", "hashed", "ordered") == "hashed"
		m.Origins["Scatter"] = p.origin("insertorder")
	}
	if w.KeyDist == loadgen.KeysHotspot {
		p.convertHotspot(m)
	}
	if p.takesDefault(m, "Sizes") || p.has(recordKeys...) {
		p.convertRecords(m)
	}
	if p.err != nil {
		return p.err
	}

	p.noteIgnored()
	m.Notes = append(m.Notes, p.notes...)
	return nil
}

// takesDefault reports whether a field has YCSB's default if its properties are absent. Files that follow another layer
// only amend it, unless they name a workload class and thus describe a whole workload.
func (p *properties) takesDefault(m *Merged, field string) bool {
	_, isSet := m.Origins[field]
	return !isSet && (p.first || p.has("workload"))
}

// proportions are the relative weights of the operations. YCSB has no increments, so only an earlier layer sets them.
type proportions struct {
	read, update, insert, modify, increment float64
}

func (s proportions) sum() float64 { return s.read + s.update + s.insert + s.modify + s.increment }

func proportionsOf(w loadgen.Workload) proportions {
	inserts := w.InsertShare
	if w.KeyDist.Inserts() {
		inserts = 1
	}
	return proportions{
		read:      w.ReadShare,
		update:    w.SetShare() * (1 - inserts),
		insert:    w.SetShare() * inserts,
		modify:    w.CASShare,
		increment: w.IncrShare,
	}
}

// convertOperations sets the mix and the key distribution.
func (p *properties) convertOperations(m *Merged) {
	w := &m.Workload
	s := proportionsOf(*w)
	absent := "the inherited ones"
	if p.takesDefault(m, "ReadShare") {
		s = proportions{read: 0.95, update: 0.05}
		absent = "YCSB's defaults"
	}

	s.read = p.weight("readproportion", s.read)
	s.update = p.weight("updateproportion", s.update)
	s.insert = p.weight("insertproportion", s.insert)
	s.modify = p.weight("readmodifywriteproportion", s.modify)
	scan := p.weight("scanproportion", 0)
	p.need(scan == 0, "scanproportion", scan, "0, because raftmark has no scans")
	p.need(s.sum() > 0, "readproportion", s.read, "at least one proportion above 0")

	w.ReadShare = s.read / s.sum()
	w.CASShare = s.modify / s.sum()
	w.IncrShare = s.increment / s.sum()
	m.Origins["ReadShare"] = p.origin("readproportion")
	m.Origins["CASShare"] = p.origin("readmodifywriteproportion")
	m.Origins["InsertShare"] = p.origin("insertproportion")
	if math.Abs(s.sum()-1) > mixSlack {
		p.note("with %s, the proportions add up to %.6g, so %.4g%% of the operations are reads", absent, s.sum(),
			100*w.ReadShare)
	}
	if s.modify > 0 && p.has("readmodifywriteproportion") {
		p.note("a read-modify-write is a single CAS, which Redis does not have")
	}

	p.convertDistribution(m, s)
	w.InsertShare = 0
	if s.insert > 0 && !w.KeyDist.Inserts() {
		w.InsertShare = s.insert / (s.insert + s.update)
		p.note("inserted records are not read or updated")
	}
}

func (p *properties) convertDistribution(m *Merged, s proportions) {
	w := &m.Workload
	if p.first || p.has("requestdistribution") {
		w.KeyDist = map[string]loadgen.KeyDist{
			"uniform":    loadgen.KeysUniform,
			"zipfian":    loadgen.KeysScrambled,
			"latest":     loadgen.KeysLatest,
			"hotspot":    loadgen.KeysHotspot,
			"sequential": loadgen.KeysCyclic,
		}[p.oneOf("requestdistribution", "uniform", "zipfian", "latest", "hotspot", "sequential")]
		m.Origins["KeyDist"] = p.origin("requestdistribution")
	}

	inheritsOrder := w.KeyDist.Inserts() && !p.has("insertorder")
	switch {
	case w.KeyDist != loadgen.KeysLatest && s.insert == s.sum() && !inheritsOrder:
		w.KeyDist = loadgen.KeysHashed
		if p.oneOf("insertorder", "hashed", "ordered") == "ordered" {
			w.KeyDist = loadgen.KeysSequential
		}
		m.Origins["KeyDist"] = p.origin("insertproportion")

	case w.KeyDist.Inserts():
		want := fmt.Sprintf("0 with the distribution %s, for which raftmark has only reads and inserts", w.KeyDist)
		p.need(s.update == 0, "updateproportion", s.update, want)
		p.need(s.modify == 0, "readmodifywriteproportion", s.modify, want)
	}
}

// convertHotspot leaves absent parameters alone, because loadgen's defaults are those of YCSB.
func (p *properties) convertHotspot(m *Merged) {
	if key := "hotspotdatafraction"; p.has(key) {
		m.Workload.HotspotKeys = p.fraction(key)
		m.Origins["HotspotKeys"] = p.origin(key)
	}
	if key := "hotspotopnfraction"; p.has(key) {
		m.Workload.HotspotOps = p.fraction(key)
		m.Origins["HotspotOps"] = p.origin(key)
	}
}

// convertRecords sets the value size to that of all fields together. It replaces an earlier layer's sizes, which have
// no fields.
func (p *properties) convertRecords(m *Merged) {
	w := &m.Workload
	fields := p.count("fieldcount", "10", loadgen.PayloadMax)
	length := p.count("fieldlength", "100", loadgen.PayloadMax)
	size := int64(fields) * int64(length)

	origin := p.origin("fieldlength") + " × fieldcount"
	if !p.has("fieldlength") {
		origin = p.origin("fieldcount") + " × fieldlength"
	}
	m.Origins["PayloadBytes"] = origin
	m.Origins["Sizes"] = origin
	if p.err == nil && (size < loadgen.IDBytes || size > loadgen.PayloadMax) {
		p.err = fmt.Errorf("%s = %d: want %d to %d bytes", origin, size, loadgen.IDBytes, loadgen.PayloadMax)
	}

	w.PayloadBytes = int(size)
	w.Sizes = loadgen.Sizes{}
	if p.oneOf("fieldlengthdistribution", "constant", "uniform") == "uniform" {
		shortest := fields * p.count("minfieldlength", "1", int64(length))
		w.PayloadBytes = 0
		w.Sizes = loadgen.Sizes{Dist: loadgen.SizesUniform, Min: max(loadgen.IDBytes, shortest), Max: int(size)}
		p.note("the size of a whole record is uniform (%s), instead of the size of each field", w.Sizes)
	}

	readsOne := p.oneOf("readallfields", "true", "false") == "false" && w.ReadShare > 0
	updatesOne := p.oneOf("writeallfields", "false", "true") == "false" && w.ReadShare < 1 && !w.KeyDist.Inserts()
	if fields > 1 && (readsOne || updatesOne) {
		p.note("a record is one value, so reads and updates cover all %d fields instead of one", fields)
	}
}

// noteIgnored names the remaining properties. It omits their values, which can include a database's password.
func (p *properties) noteIgnored() {
	instead := map[string]string{
		"operationcount":   " (use --duration)",
		"maxexecutiontime": " (use --duration)",
		"threadcount":      " (use --clients)",
		"target":           " (use --rate)",
	}

	var ignored []string
	for _, key := range slices.Sorted(maps.Keys(p.entries)) {
		if !p.used[key] {
			ignored = append(ignored, fmt.Sprintf("%.60q%s", key, instead[key]))
		}
	}
	if len(ignored) > 0 {
		p.note("ignored: %s", strings.Join(ignored, ", "))
	}
}
