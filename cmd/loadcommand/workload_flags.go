package loadcommand

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/workloads"
)

// WorkloadFlags holds the flags with which both load and bench describe a workload.
type WorkloadFlags struct {
	Names   []string // of presets and files
	Payload string
	// Origins has the flag or the file's key that set each field of the workload. Apply fills it.
	Origins map[string]string

	mix    string
	values loadgen.Workload
}

// Bind declares the flags. The help text shows the nonzero fields of defaults.
func (f *WorkloadFlags) Bind(cmd *cobra.Command, defaults loadgen.Workload) {
	payload := ""
	if defaults.PayloadMax() > 0 {
		payload = defaults.PayloadText()
	}

	flags := cmd.Flags()
	flags.StringArrayVar(&f.Names, "workload", nil,
		"a preset such as ycsb-a, a YAML file or a YCSB property file (repeatable; later ones override earlier ones)")
	flags.StringVar(&f.Payload, "payload", payload,
		"size of written values: 128B, 64B..4KiB, lognormal(256B,1.2,64KiB) or 128B:9,4KiB:1")
	flags.IntVar(&f.values.Keys, "keys", defaults.Keys, "number of keys")
	flags.StringVar((*string)(&f.values.KeyDist), "key-dist", string(defaults.KeyDist),
		"key distribution: uniform, zipfian, scrambled, hotspot, cyclic, sequential, hashed or latest")
	SetChoices(flags, "key-dist", "uniform", "zipfian", "scrambled", "hotspot", "cyclic", "sequential", "hashed", "latest")
	flags.Var((*quantity.ShareFlag)(&f.values.HotShare), "hot-share",
		"share of operations that go to one key, such as 0.1 or 10%")
	flags.Var((*quantity.ShareFlag)(&f.values.ReadShare), "read-share", "share of reads, such as 0.5 or 50%")
	flags.StringVar(&f.mix, "mix", "", "operation mix, such as get=0.5,set=0.3,incr=0.1,cas=0.1")
	flags.BoolVar(&f.values.Preload, "preload", false,
		"write every key once before the warm-up (default: if the reads need it)")
	flags.StringVar((*string)(&f.values.Filler), "filler", string(defaults.Filler),
		"content of values: random, text or constant")
	SetChoices(flags, "filler", "random", "text", "constant")
}

// Apply replaces w with --workload, if any, and then applies the other given flags. It returns the notes about the
// workload's file.
func (f *WorkloadFlags) Apply(w *loadgen.Workload, given func(flag string) bool) (notes []string, err error) {
	f.Origins = map[string]string{}
	if names := slices.DeleteFunc(slices.Clone(f.Names), func(name string) bool { return name == "" }); len(names) > 0 {
		merged, err := workloads.Merge(names...)
		if err != nil {
			return nil, fmt.Errorf("--workload: %w", err)
		}
		*w = merged.Workload
		notes = merged.Notes
		f.Origins = merged.Origins
	}
	f.recordFlags(given)

	var errs valid.Errors
	if given("keys") {
		w.Keys = f.values.Keys
		errs.Check(w.Keys != 0, "--keys = 0: want above 0")
	}
	if given("key-dist") {
		w.KeyDist = f.values.KeyDist
	}
	if given("key-dist") && w.KeyDist != loadgen.KeysHotspot {
		w.HotspotKeys = 0
		w.HotspotOps = 0
	}
	if given("key-dist") && (w.KeyDist == loadgen.KeysSequential || w.KeyDist == loadgen.KeysHashed) {
		w.Scatter = false
	}
	if given("filler") {
		w.Filler = f.values.Filler
	}
	if given("hot-share") {
		w.HotShare = f.values.HotShare
	}
	if given("preload") {
		w.Preload = f.values.Preload
	}
	if given("read-share") {
		w.ReadShare = f.values.ReadShare
	}
	if given("payload") {
		w.PayloadBytes, w.Sizes, err = loadgen.ParseSizes(f.Payload)
		errs.Check(err == nil, "--payload: %w", err)
		errs.Check(err != nil || w.PayloadMax() > 0, "--payload: %s: want above 0", f.Payload)
	}
	if f.mix != "" {
		errs.Check(!given("read-share"), "--read-share with --mix: use only one of them")
		errs = append(errs, applyMix(w, f.mix))
	}
	return notes, errs.Err()
}

// SetsPreload reports whether a flag or a file has turned the preload on or off. Call Apply first.
func (f *WorkloadFlags) SetsPreload() bool { return f.Origins["Preload"] != "" }

// recordFlags makes the given flags the origins of their fields.
func (f *WorkloadFlags) recordFlags(given func(flag string) bool) {
	for field, flag := range map[string]string{
		"Keys":         "keys",
		"KeyDist":      "key-dist",
		"Filler":       "filler",
		"HotShare":     "hot-share",
		"Preload":      "preload",
		"ReadShare":    "read-share",
		"PayloadBytes": "payload",
		"Sizes":        "payload",
	} {
		if given(flag) {
			f.Origins[field] = "--" + flag
		}
	}

	if f.mix != "" {
		f.Origins["ReadShare"] = "--mix: get"
		f.Origins["IncrShare"] = "--mix: incr"
		f.Origins["CASShare"] = "--mix: cas"
	}
}

// mixSlack is the tolerance within which the shares of --mix must sum to 1.
const mixSlack = 1e-6

// applyMix parses shares such as get=0.5,set=0.5.
func applyMix(w *loadgen.Workload, text string) error {
	w.ReadShare = 0
	w.IncrShare = 0
	w.CASShare = 0
	set := 0.0
	sum := 0.0
	shares := map[string]*float64{"get": &w.ReadShare, "set": &set, "incr": &w.IncrShare, "cas": &w.CASShare}
	for part := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		name = strings.ToLower(name)
		share, known := shares[name]
		if !known {
			return fmt.Errorf("--mix: %q: want get, set, incr and cas, each once, such as get=0.5,set=0.5", part)
		}
		delete(shares, name)
		var ok bool
		if *share, ok = quantity.Share(value); !ok || *share < 0 || *share > 1 {
			return fmt.Errorf("--mix: %q: want a share from 0 to 1", part)
		}
		sum += *share
	}

	if sum < 1-mixSlack || sum > 1+mixSlack {
		return fmt.Errorf("--mix: the shares add up to %v, want 1", sum)
	}
	return nil
}
