package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/scenario"
)

// withOrigins begins each error about a scenario key with the flag or the workload's key that set it, because the
// user has not written the scenario key.
func (f *benchFlags) withOrigins(cmd *cobra.Command, err error) error {
	if joined, ok := err.(interface{ Unwrap() []error }); ok { //nolint:errorlint // errors.Join's own form
		var all []error
		for _, one := range joined.Unwrap() {
			all = append(all, f.withOrigins(cmd, one))
		}
		return errors.Join(all...)
	}

	if field, ok := errors.AsType[*scenario.FieldError](err); ok {
		if origin := f.originOf(cmd, field.Field); origin != "" {
			return fmt.Errorf("%s: %w", origin, err)
		}
	}
	return err
}

// originOf returns what set a scenario key, or "" if the scenario itself or -L did.
func (f *benchFlags) originOf(cmd *cobra.Command, key string) string {
	if slices.ContainsFunc(f.axes, func(axis string) bool {
		name, _, _ := strings.Cut(axis, "=")
		return name == key || "load."+name == key
	}) {
		return ""
	}

	flag := map[string]string{
		"load.rate":         "rate",
		"load.timeout":      "timeout",
		"load.schedule":     "schedule",
		"load.conns":        "conns",
		"load.max_inflight": "max-inflight",
		"load.payload":      "payload",
		"steady":            "duration",
		"warmup":            "warmup",
		"runs":              "runs",
		"interleave":        "interleave",
		"all_ops":           "all-ops",
		"capacity.clients":  "clients",
		"closed.proposers":  "clients",
		"closed.duration":   "duration",
		"closed.payload":    "payload",
	}[key]
	if flag != "" && f.given(cmd)(flag) {
		return "--" + flag
	}

	return f.workload.Origins[map[string]string{
		"load.keys":         "Keys",
		"load.key_dist":     "KeyDist",
		"load.zipf_s":       "ZipfS",
		"load.hot_share":    "HotShare",
		"load.read_share":   "ReadShare",
		"load.incr_share":   "IncrShare",
		"load.cas_share":    "CASShare",
		"load.insert_share": "InsertShare",
		"load.preload":      "Preload",
		"load.payload":      "PayloadBytes",
		"load.sizes":        "Sizes",
		"load.filler":       "Filler",
	}[key]]
}
