package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/cmd/loadcommand"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// These constants list the string flags that have no fixed set of allowed values. The flags in customParserFlags have a
// custom parser that accepts values in any letter case. The flags in freeTextFlags accept arbitrary text.
const (
	customParserFlags = "axis conns ignore max-regression mix only pauses payload rate script set system " +
		"threshold what-if without workload"
	freeTextFlags = "admin arm bandwidth base build client cluster compare config data-dir dir duration endpoint " +
		"flap history host-program hosts kill kubectl label leader-of load-host name new node-admin " +
		"noise-floor output password-file path peer probe ramp resume save ssh start steps stop targets " +
		"timeout title tls-dir to token trace user warmup admin-token-file cacert host " +
		"all-ops admin-cert-file admin-key-file client-cert-file client-key-file"
)

func TestEveryTextFlagIsChoiceOrFreeText(t *testing.T) {
	exemptFlags := strings.Fields(customParserFlags + " " + freeTextFlags)
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !strings.HasPrefix(f.Value.Type(), "string") {
				return
			}
			choices := loadcommand.ChoicesOf(f)
			if choices == nil && !slices.Contains(exemptFlags, f.Name) {
				t.Errorf("%s --%s has no fixed set of values: call loadcommand.SetChoices, or add the flag to freeTextFlags",
					cmd.CommandPath(), f.Name)
			}
			for _, choice := range choices {
				if f.Name != "kind" && !strings.Contains(f.Usage, choice) { // raftmark list faults shows the kinds
					t.Errorf("%s --%s: the help does not mention the choice %s", cmd.CommandPath(), f.Name, choice)
				}
				for _, spelling := range []string{strings.ToUpper(choice), strings.ToLower(choice)} {
					if err := f.Value.Set(spelling); err != nil || f.Value.String() != choice {
						t.Errorf("%s --%s %s: got value %s and error %v, want value %s", cmd.CommandPath(), f.Name, spelling, f.Value,
							err, choice)
					}
				}
			}
		})

		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(newRootCommand())
}

func TestArgumentValuesAreCaseInsensitive(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	outputDir := t.TempDir()
	for _, command := range []string{
		"bench QUICK --dry-run -L transport=TCP,QUIC --profile PAPER --schedule CONST --rate 60000/MIN",
		"bench quick --dry-run -L stack=TLS/CUBIC,QUIC -L node.reads=LEASE --threshold OUTAGE.P95[LEADER-KILL]<1s",
		"bench quick --dry-run --system RAFTMARK -L durability=HARDENED,NONE",
		"list SCENARIOS QUICK", "list AXES", "system init --from ETCD -",
	} {
		if !runsHere(command) {
			continue
		}
		run := func(command string) string {
			args := strings.Fields(command)
			if args[0] == "bench" { // set the output directory, because its default name contains the current time
				args = append(args, "-o", outputDir)
			}
			return wantRun(t, 0, "", args...)
		}
		if got, want := run(command), run(strings.ReplaceAll(strings.ToLower(command), " -l ", " -L ")); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", command, got, want)
		}
	}
}
