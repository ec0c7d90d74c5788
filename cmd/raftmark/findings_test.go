package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
)

// TestFindingsAreDocumented checks docs/reference/findings.md against the catalog of findings, which are the errors
// and warnings that a result can have. -update rewrites the page.
func TestFindingsAreDocumented(t *testing.T) {
	placeholder := regexp.MustCompile(`\{(\w+)[^}]*\}`)
	kindsBySeverity := map[string][]finding.Kind{}
	for _, k := range finding.Catalog() {
		severity := k.Severity
		if k.Symptom {
			severity += " or overload"
		}
		kindsBySeverity[severity] = append(kindsBySeverity[severity], k)
	}

	tables := map[string]string{}
	codeByAdvice := map[string]string{} // maps each advice text to the first finding code that uses it
	for _, severity := range slices.Sorted(maps.Keys(kindsBySeverity)) {
		kinds := kindsBySeverity[severity]
		// If all findings of a severity have the same advice, it precedes the table instead of filling a column.
		adviceVaries := slices.ContainsFunc(kinds, func(k finding.Kind) bool { return k.Advice != kinds[0].Advice })
		table := strings.TrimLeft(kinds[0].Advice+"\n\n| code | message |\n| --- | --- |\n", "\n")
		if adviceVaries {
			table = "| code | message | fix |\n| --- | --- | --- |\n"
		}
		for _, k := range kinds {
			table += fmt.Sprintf("| `%s` | %s |", k.Code, placeholder.ReplaceAllString(k.Message, "`$1`"))
			if code := codeByAdvice[k.Advice]; adviceVaries && code != "" && k.Advice != "" {
				table += " See `" + code + "`. |"
			} else if adviceVaries {
				table += " " + k.Advice + " |"
				codeByAdvice[k.Advice] = k.Code
			}
			table += "\n"
		}
		tables[severity] = table
	}
	checkGeneratedTables(t, "reference/findings.md", tables)
}

func TestOutputDistinguishesOverloadFromBusyHost(t *testing.T) {
	p50 := 2e6
	timeout := 5e6
	steady := &result.Steady{
		OfferedPerS:  1000,
		AchievedPerS: 25,
		ResponseUs:   result.Quantiles{P50: &p50, P99: &timeout},
		OK:           90,
		Shed:         10,
	}

	for _, c := range []struct{ reason, want, unwanted string }{
		{"run 1: achieved 25.0/s of 1000.0/s offered: below 99 %",
			"verdict: overloaded slow: run 1: achieved 25.0", "quieter"},
		{"run 1: the generator was late", "quieter", "overloaded"},
	} {
		s := result.Summary{
			Verdict: result.VerdictInvalid,
			Arms: []result.Arm{
				{Name: "fast"}, {Name: "slow", Steady: steady, Validity: []string{c.reason}},
			},
		}
		s.FillFindings()
		var out strings.Builder
		printFindings(&out, s)
		err := judge(&out, bench.Outcome{Summary: s}, nil, nil)
		text := fmt.Sprint(&out, err)
		if exit.Of(err) != exit.Invalid || !containsWrapped(text, c.want) || containsWrapped(text, c.unwanted) ||
			strings.Contains(text, "fast") || !strings.Contains(err.Error(), " in slow ") {
			t.Errorf("result invalid because %s: got exit code %d and output\n%s\n"+
				"want advice that fits this reason, only for the configuration named slow", c.reason, exit.Of(err), text)
		}
	}
}
