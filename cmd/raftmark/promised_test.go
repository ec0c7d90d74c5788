package main

import (
	"encoding"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/fault"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/metric"
	"github.com/raftmark/raftmark/internal/testkit/contract"
	"github.com/raftmark/raftmark/internal/testkit/promise"
	"github.com/raftmark/raftmark/internal/testkit/race"
	"github.com/raftmark/raftmark/server"
)

// TestReleasedCommandsAndKeysStillExist checks backward compatibility: every command, flag, file key, scenario, axis
// and fault kind that was ever released must still exist. The released names are listed in testdata/promised.
func TestReleasedCommandsAndKeysStillExist(t *testing.T) {
	race.SkipSequential(t)
	releasedNames, err := promise.Read(os.DirFS("testdata/promised"))
	if err != nil {
		t.Fatal(err)
	}

	currentNames := map[string]string{}
	addCommands(currentNames, newRootCommand())
	for file, typ := range map[string]any{
		"scenario":      bench.Scenario{},
		"configuration": server.Config{},
		"status":        server.Status{},
		"members":       server.MembersAnswer{},
		"stages":        server.StagesAnswer{},
		"summary.json":  result.Summary{},
		"manifest.json": result.Manifest{},
	} {
		tag := "json"
		if file == "scenario" || file == "configuration" {
			tag = "yaml"
		}
		addKeys(currentNames, file+" ", tag, reflect.TypeOf(typ), nil)
	}

	scenarios, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range scenarios {
		currentNames["raftmark bench "+s.Name] = "scenario"
	}
	for _, key := range bench.AxisKeys() {
		currentNames["raftmark bench -L "+key] = "axis"
	}

	for _, kind := range fault.Kinds() {
		currentNames["scenario faults.kind "+string(kind)] = "fault"
	}
	if err := releasedNames.Broken(currentNames, nil); err != nil {
		t.Error(err)
	}
}

func TestReleasedPartsAndArmsAreStillMeasured(t *testing.T) {
	race.SkipSequential(t)
	scenarios, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}

	var parts []bench.Scenario
	named, _ := overviewParts(t)
	for _, p := range named {
		parts = append(parts, p.Scenario)
	}

	var names []string
	for prefix, list := range map[string][]bench.Scenario{"": scenarios, "overview part ": parts} {
		for _, s := range list {
			arms, err := bench.Arms(s)
			if err != nil {
				t.Fatal(err)
			}
			for _, arm := range arms {
				for _, name := range metric.ArmNames(s.Name, arm.Name, arm.Scenario.Link.Delay.String(), arm.Scenario.Sync) {
					names = append(names, prefix+s.Name+" arm "+name)
				}
			}
		}
	}
	contract.Check(t, "plan", names)
}

// addCommands records a command, its flags and all of its subcommands in names.
func addCommands(names map[string]string, cmd *cobra.Command) {
	path := cmd.CommandPath()
	names[path] = "command"
	for _, alias := range cmd.Aliases {
		names[strings.TrimSuffix(path, cmd.Name())+alias] = "command"
	}

	add := func(f *pflag.Flag) {
		description := "flag"
		if f.Shorthand != "" {
			description += ", -" + f.Shorthand
		}
		if f.NoOptDefVal == "" {
			description += ", with a value"
		}
		names[path+" --"+f.Name] = description
	}

	cmd.LocalFlags().VisitAll(add)
	cmd.InheritedFlags().VisitAll(add)
	for _, sub := range cmd.Commands() {
		addCommands(names, sub)
	}
}

var textMarshalerType = reflect.TypeFor[encoding.TextMarshaler]()

// addKeys records the JSON or YAML keys of a type in names. For a slice or map, it records the keys of the element
// type.
func addKeys(names map[string]string, prefix, tag string, typ reflect.Type, parents []reflect.Type) {
	for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice || typ.Kind() == reflect.Map {
		typ = typ.Elem()
	}
	for _, parent := range parents {
		if parent == typ {
			return
		}
	}
	if typ.Kind() != reflect.Struct || typ.Implements(textMarshalerType) {
		return
	}

	for _, f := range reflect.VisibleFields(typ) {
		key, options, _ := strings.Cut(f.Tag.Get(tag), ",")
		switch {
		case len(f.Index) > 1 || key == "-" || (!f.IsExported() && !f.Anonymous):
		case key == "" && (f.Anonymous || strings.Contains(options, "inline")):
			addKeys(names, prefix, tag, f.Type, append(parents, typ))
		case key != "":
			names[prefix+key] = "key"
			addKeys(names, prefix+key+".", tag, f.Type, append(parents, typ))
		}
	}
}
