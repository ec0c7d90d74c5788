package workloads

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/loadgen"
)

// isYCSB reports whether the file has one of the main properties of YCSB's CoreWorkload.
func (p *properties) isYCSB() bool {
	return slices.ContainsFunc([]string{
		"workload", "recordcount", "operationcount", "requestdistribution", "fieldcount", "fieldlength",
		"readproportion", "updateproportion", "insertproportion", "scanproportion", "readmodifywriteproportion",
	}, func(key string) bool { return p.lines[key] > 0 })
}

// workload converts the properties of YCSB's CoreWorkload, with YCSB's defaults. It does not check the limit on
// preloaded keys, because the caller may still change their number.
func (p *properties) workload() (w loadgen.Workload, notes []string, err error) {
	class := p.text("workload", "CoreWorkload")
	p.need(strings.HasSuffix(strings.ToLower("."+class), ".coreworkload"), "workload", class,
		"site.ycsb.workloads.CoreWorkload")

	w.Preload = true
	w.Keys = p.count("recordcount", "1000", loadgen.KeysMax)
	if p.lines["recordcount"] == 0 {
		p.note("recordcount is missing, so there are %d records unless --keys is given", w.Keys)
	}
	p.convertOperations(&w)
	p.convertRecords(&w)
	if p.err != nil {
		return loadgen.Workload{}, nil, p.err
	}

	p.noteIgnored()
	return w, p.notes, nil
}

// convertOperations sets the mix and the key distribution. As in YCSB, the proportions are relative weights.
func (p *properties) convertOperations(w *loadgen.Workload) {
	read := p.weight("readproportion", "0.95")
	update := p.weight("updateproportion", "0.05")
	insert := p.weight("insertproportion", "0")
	modify := p.weight("readmodifywriteproportion", "0")
	scan := p.weight("scanproportion", "0")
	sum := read + update + insert + modify
	p.need(scan == 0, "scanproportion", scan, "0, because raftmark has no scans")
	p.need(sum > 0, "readproportion", read, "at least one proportion above 0")

	w.ReadShare = read / sum
	w.CASShare = modify / sum
	if math.Abs(sum-1) > mixSlack {
		p.note("with YCSB's defaults, the proportions add up to %.6g, so %.4g%% of the operations are reads", sum,
			100*w.ReadShare)
	}
	if modify > 0 {
		p.note("a read-modify-write is a single CAS, which Redis does not have")
	}

	dist := p.oneOf("requestdistribution", "uniform", "zipfian", "latest")
	switch {
	case dist == "latest":
		const want = "0 with requestdistribution latest, for which raftmark has only reads and inserts"
		p.need(update == 0, "updateproportion", update, want)
		p.need(modify == 0, "readmodifywriteproportion", modify, want)
		w.KeyDist = loadgen.KeysLatest
	case insert == sum:
		w.KeyDist = loadgen.KeysHashed
		if p.oneOf("insertorder", "hashed", "ordered") == "ordered" {
			w.KeyDist = loadgen.KeysSequential
		}
	case dist == "zipfian":
		w.KeyDist = loadgen.KeysScrambled
	default:
		w.KeyDist = loadgen.KeysUniform
	}

	if insert > 0 && !w.KeyDist.Inserts() {
		w.InsertShare = insert / (insert + update)
		p.note("inserted records have ascending keys, and are not read or updated")
	}
}

// convertRecords sets the value size to that of all fields together.
func (p *properties) convertRecords(w *loadgen.Workload) {
	fields := p.count("fieldcount", "10", loadgen.PayloadMax)
	length := p.count("fieldlength", "100", loadgen.PayloadMax)
	size := int64(fields) * int64(length)
	p.need(size >= loadgen.IDBytes && size <= loadgen.PayloadMax, "fieldlength", length,
		fmt.Sprintf("%d to %d bytes in all %d fields together", loadgen.IDBytes, loadgen.PayloadMax, fields))

	if p.oneOf("fieldlengthdistribution", "constant", "uniform") == "constant" {
		w.PayloadBytes = int(size)
	} else {
		shortest := fields * p.count("minfieldlength", "1", int64(length))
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
	for _, key := range slices.Sorted(maps.Keys(p.values)) {
		ignored = append(ignored, fmt.Sprintf("%.60q%s", key, instead[key]))
	}
	if len(ignored) > 0 {
		p.note("ignored: %s", strings.Join(ignored, ", "))
	}
}
