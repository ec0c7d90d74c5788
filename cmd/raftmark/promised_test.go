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
	"github.com/raftmark/raftmark/internal/testkit/promise"
	"github.com/raftmark/raftmark/server"
)

// TestCommandsAndKeysAreKept checks backward compatibility: all commands, flags, file keys, scenarios, axes and fault
// kinds that a release had must still exist. Package promise reads their list from testdata/promised.
func TestCommandsAndKeysAreKept(t *testing.T) {
	promises, err := promise.Read(os.DirFS("testdata/promised"))
	if err != nil {
		t.Fatal(err)
	}
	now := map[string]string{}
	addCommands(now, newRootCommand())
	for file, of := range map[string]any{
		"scenario": bench.Scenario{}, "configuration": server.Config{}, "status": server.Status{},
		"members": server.MembersAnswer{}, "stages": server.StagesAnswer{},
		"summary.json": result.Summary{}, "manifest.json": result.Manifest{},
	} {
		tag := "json"
		if file == "scenario" || file == "configuration" {
			tag = "yaml"
		}
		addKeys(now, file+" ", tag, reflect.TypeOf(of), nil)
	}
	scenarios, err := bench.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range scenarios {
		now["raftmark bench "+s.Name] = "scenario"
	}
	for _, key := range bench.AxisKeys() {
		now["raftmark bench -L "+key] = "axis"
	}
	for _, kind := range fault.Kinds() {
		now["scenario faults.kind "+string(kind)] = "fault"
	}
	if err := promises.Broken(now, nil); err != nil {
		t.Error(err)
	}
}

// addCommands adds a command and its flags, and recursively its subcommands.
func addCommands(to map[string]string, cmd *cobra.Command) {
	path := cmd.CommandPath()
	to[path] = "command"
	for _, alias := range cmd.Aliases {
		to[strings.TrimSuffix(path, cmd.Name())+alias] = "command"
	}
	add := func(f *pflag.Flag) {
		what := "flag"
		if f.Shorthand != "" {
			what += ", -" + f.Shorthand
		}
		if f.NoOptDefVal == "" {
			what += ", with a value"
		}
		to[path+" --"+f.Name] = what
	}
	cmd.LocalFlags().VisitAll(add)
	cmd.InheritedFlags().VisitAll(add)
	for _, sub := range cmd.Commands() {
		addCommands(to, sub)
	}
}

var marshaler = reflect.TypeFor[encoding.TextMarshaler]()

// addKeys adds the keys of a type's encoded form. For a list, it adds the keys of the element type.
func addKeys(to map[string]string, prefix, tag string, of reflect.Type, above []reflect.Type) {
	for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice || of.Kind() == reflect.Map {
		of = of.Elem()
	}
	for _, a := range above {
		if a == of {
			return
		}
	}
	if of.Kind() != reflect.Struct || of.Implements(marshaler) {
		return
	}
	for _, f := range reflect.VisibleFields(of) {
		key, options, _ := strings.Cut(f.Tag.Get(tag), ",")
		switch {
		case len(f.Index) > 1 || key == "-" || !f.IsExported() && !f.Anonymous:
		case key == "" && (f.Anonymous || strings.Contains(options, "inline")):
			addKeys(to, prefix, tag, f.Type, append(above, of))
		case key != "":
			to[prefix+key] = "key"
			addKeys(to, prefix+key+".", tag, f.Type, append(above, of))
		}
	}
}
