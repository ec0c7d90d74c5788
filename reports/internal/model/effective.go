package model

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/choice"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Settings returns the effective settings in the configuration of an arm, under dotted keys. It omits zeros and
// defaults, so a setting is the same whether an axis, the scenario or a default gave it.
func Settings(config map[string]any) map[string]string {
	settings := map[string]string{}
	flatten(settings, "", config)
	return settings
}

// DefaultOf returns the default value of a key that a stored scenario omits, or "" if the default is zero.
func DefaultOf(key string) string {
	switch key {
	case "node.reads":
		return "index"
	case "load.conns":
		return "auto"
	case "load.spacing":
		return "poisson"
	case "system":
		return "raftmark"
	case "closed.batch", "link.burst", "client_link.burst", "burst": // "burst" is a key within links
		return "1"
	}

	for _, s := range transportkind.Settings(&transportkind.Tuning{}) {
		if s.Key == key && !s.Default.IsZero() {
			return fmt.Sprint(s.Default)
		}
	}
	return ""
}

// flatten adds the values of a nested configuration to a map, under dotted keys. It omits zeros and defaults.
func flatten(into map[string]string, prefix string, config map[string]any) {
	for name, value := range config {
		if inner, ok := value.(map[string]any); ok {
			flatten(into, prefix+name+".", inner)
			continue
		}
		key, text := prefix+name, valueText(value)
		if strings.HasPrefix(key, "node.") { // a node setting is stored as typed
			text = choice.Match(text, "true", "false")
		}
		if !slices.Contains([]string{"0", "0s", "0B", "0B/s", "false", "[]", DefaultOf(key)}, text) {
			into[key] = text
		}
	}
}

// valueText writes a value in YAML's flow style.
func valueText(value any) string {
	var parts []string
	switch value := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	case []any:
		for _, item := range value {
			parts = append(parts, valueText(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case map[string]any:
		set := Settings(value)
		for _, key := range slices.Sorted(maps.Keys(set)) {
			parts = append(parts, key+": "+set[key])
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}

	return fmt.Sprint(value)
}
