package workloads

import (
	"fmt"
	"math"

	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
)

// mixSlack is the tolerance for the check that the shares of an operation mix add up to 1.
const mixSlack = 1e-6

// fileVersion is the newest supported version of a workload file; see package textfile.
const fileVersion = 1

// document is the schema of a workload file. Pointers distinguish absent keys from zero values.
type document struct {
	Version     int      `yaml:"version"`
	Description string   `yaml:"description"`
	Mix         *mix     `yaml:"mix"`
	Keys        *int     `yaml:"keys"`
	KeyDist     *string  `yaml:"key_dist" choice:"uniform,zipfian,scrambled,hotspot,cyclic,sequential,hashed,latest"`
	Scatter     *bool    `yaml:"scatter"`
	ZipfS       *float64 `yaml:"zipf_s"`
	HotspotKeys *float64 `yaml:"hotspot_keys" unit:"share"`
	HotspotOps  *float64 `yaml:"hotspot_ops" unit:"share"`
	HotShare    *float64 `yaml:"hot_share" unit:"share"`
	Preload     *bool    `yaml:"preload"`
	Sizes       *string  `yaml:"sizes"`
	Filler      *string  `yaml:"filler" choice:"random,text,constant"`
}

type mix struct {
	Get  float64 `yaml:"get" unit:"share"`
	Set  float64 `yaml:"set" unit:"share"`
	Incr float64 `yaml:"incr" unit:"share"`
	CAS  float64 `yaml:"cas" unit:"share"`
}

// yamlFile is a decoded workload file or preset.
type yamlFile struct {
	document
	name string
	doc  *textfile.Document // nil for a preset, whose lines the user does not see
}

func decode(file string, text []byte) (f *yamlFile, err error) {
	f = &yamlFile{name: file}
	if f.doc, err = textfile.Load(text, fileVersion, &f.document); err != nil {
		return nil, fmt.Errorf("%s: %w", textfile.Position(file, textfile.ErrorLine(err)), err)
	}
	return f, nil
}

// origin returns a key with its position, such as "w.yaml:3: keys".
func (f *yamlFile) origin(key string) string {
	line := 0
	if f.doc != nil {
		line = f.doc.Line(key)
	}
	return textfile.Position(f.name, line) + ": " + key
}

// applyTo sets the fields for which the file has a key. It rejects a zero that would select a default.
func (f *yamlFile) applyTo(m *Merged) error {
	var errs valid.Errors
	w := &m.Workload
	set := func(field, key string, ok bool, value any, want string) {
		m.Origins[field] = f.origin(key)
		errs.Check(ok, "%s = %#v: want %s", m.Origins[field], value, want)
	}

	if f.Mix != nil {
		errs = append(errs, f.applyMix(m))
	}
	if f.Keys != nil {
		w.Keys = *f.Keys
		set("Keys", "keys", w.Keys > 0, w.Keys, "above 0")
	}
	if f.KeyDist != nil {
		w.KeyDist = loadgen.KeyDist(*f.KeyDist)
		set("KeyDist", "key_dist", w.KeyDist != "", w.KeyDist, "a distribution, such as uniform")
	}
	if f.Scatter != nil {
		w.Scatter = *f.Scatter
		m.Origins["Scatter"] = f.origin("scatter")
	}
	if f.ZipfS != nil {
		w.ZipfS = *f.ZipfS
		set("ZipfS", "zipf_s", w.ZipfS > 1, w.ZipfS, "above 1")
	}

	if f.HotspotKeys != nil {
		w.HotspotKeys = *f.HotspotKeys
		set("HotspotKeys", "hotspot_keys", w.HotspotKeys > 0, w.HotspotKeys, "above 0")
	}
	if f.HotspotOps != nil {
		w.HotspotOps = *f.HotspotOps
		set("HotspotOps", "hotspot_ops", w.HotspotOps > 0, w.HotspotOps, "above 0")
	}
	if f.HotShare != nil {
		w.HotShare = *f.HotShare
		m.Origins["HotShare"] = f.origin("hot_share")
	}
	if f.Preload != nil {
		w.Preload = *f.Preload
		m.Origins["Preload"] = f.origin("preload")
	}

	if f.Filler != nil {
		w.Filler = loadgen.Filler(*f.Filler)
		set("Filler", "filler", w.Filler != "", w.Filler, "random, text or constant")
	}
	if f.Sizes != nil {
		errs = append(errs, f.applySizes(m))
	}
	return oneLine(errs.Err())
}

// applyMix replaces the whole mix, because its shares add up to 1.
func (f *yamlFile) applyMix(m *Merged) error {
	w := &m.Workload
	w.ReadShare = f.Mix.Get
	w.IncrShare = f.Mix.Incr
	w.CASShare = f.Mix.CAS
	w.InsertShare = 0
	m.Origins["ReadShare"] = f.origin("mix.get")
	m.Origins["IncrShare"] = f.origin("mix.incr")
	m.Origins["CASShare"] = f.origin("mix.cas")

	var errs valid.Errors
	sum := f.Mix.Get + f.Mix.Set + f.Mix.Incr + f.Mix.CAS
	errs.Check(math.Abs(sum-1) <= mixSlack, "%s: the shares add up to %v, want 1", f.origin("mix"), sum)
	errs.Check(f.Mix.Set >= 0, "%s = %v: want 0 to 1", f.origin("mix.set"), f.Mix.Set)
	return errs.Err()
}

func (f *yamlFile) applySizes(m *Merged) (err error) {
	w := &m.Workload
	origin := f.origin("sizes")
	m.Origins["PayloadBytes"] = origin
	m.Origins["Sizes"] = origin

	if w.PayloadBytes, w.Sizes, err = loadgen.ParseSizes(*f.Sizes); err != nil {
		return fmt.Errorf("%s: %w", origin, err)
	}
	if w.PayloadBytes == 0 && w.Sizes.Dist == "" {
		return fmt.Errorf("%s = %s: want above 0", origin, *f.Sizes)
	}
	return nil
}
