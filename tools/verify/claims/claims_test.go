package claims_test

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
	"github.com/raftmark/raftmark/tools/verify/claims"
)

// fixture is a site directory that contains a Markdown file and a small result named "run". A claim is a value in the
// Markdown file that is quoted from a result. The state claims.Holds means a match, and claims.Parted means a mismatch.
type fixture struct {
	t      *testing.T
	dir    string
	result *result.Result
}

func newFixture(t *testing.T, verdict result.Verdict) *fixture {
	t.Helper()
	fx := &fixture{t: t, dir: t.TempDir()}
	run := filepath.Join(fx.dir, "run")
	if err := resulttest.Write(run, resulttest.Options{
		Trials:  6,
		Noops:   1,
		RatePS:  50,
		SteadyS: 8,
		Verdict: verdict,
	}); err != nil {
		t.Fatal(err)
	}
	var err error
	if fx.result, err = result.Open(run); err != nil {
		t.Fatal(err)
	}
	return fx
}

func (fx *fixture) write(text string) string {
	fx.t.Helper()
	file := filepath.Join(fx.dir, "text.md")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		fx.t.Fatal(err)
	}
	return file
}

const header = "<!-- claims:\nrun = run\ntcp = run.arms[transport=tcp]\n-->\n"

// check writes the header, which defines the data sources, followed by text, and runs claims.Check on that file.
func (fx *fixture) check(text string) ([]claims.Finding, error) {
	return claims.Check([]string{fx.write(header + text)})
}

func TestCheckDetectsMismatchAndWriteFixesIt(t *testing.T) {
	fx := newFixture(t, "")
	p50 := *fx.result.Summary.Arms[0].Steady.ResponseUs.P50
	correctText := fmt.Sprintf("p50 is <!-- claim: tcp.steady.response_us.p50 / 1000 %%.2f -->%.2f<!-- /claim --> ms\n",
		p50/1000)
	findings, err := fx.check(correctText)
	if err != nil || len(findings) != 1 || findings[0].State != claims.Holds || findings[0].Line != 5 {
		t.Fatalf("correct claim: got %+v, %v; want one match on line 5", findings, err)
	}

	findings, err = fx.check(strings.Replace(correctText, " ms", "0 ms", 1)) // outside the markers, so not checked
	if err != nil || findings[0].State != claims.Holds {
		t.Errorf("got %+v, %v, want only the text between the markers to be checked", findings, err)
	}

	wrongText := strings.Replace(correctText, "<!-- /claim", "1<!-- /claim", 1)
	findings, err = fx.check(wrongText)
	if err != nil || findings[0].State != claims.Parted || !strings.Contains(findings[0].Why, "the text says") {
		t.Fatalf("got %+v, %v, want a mismatch", findings, err)
	}

	file := fx.write(header + wrongText)
	if changed, err := claims.Write([]string{file}); err != nil || len(changed) != 1 {
		t.Fatalf("Write: got changed files %v, %v; want one file", changed, err)
	}
	if data, _ := os.ReadFile(file); string(data) != header+correctText {
		t.Errorf("file after Write: got %q, want %q", data, header+correctText)
	}
	if changed, err := claims.Write([]string{file}); err != nil || len(changed) != 0 {
		t.Errorf("second Write: got %v, %v, want no changes", changed, err)
	}
}

// The "count" format groups digits with no-break spaces. Users' documents contain that output, so it must not change
// when the reports change their number style.
func TestTableHasTheValuesOfTheReport(t *testing.T) {
	fx := newFixture(t, "")
	sumOfLogs, kills := 0.0, 0.0
	for _, trial := range fx.result.Trials {
		if trial.Arm == "transport=tcp" && trial.Kind == "leader-kill" {
			sumOfLogs += math.Log(trial.OutageMs)
			kills++
		}
	}

	const path = "run.table.arms[transport=tcp].values[metric=outage][at=leader-kill].value"
	findings, err := fx.check(fmt.Sprintf("<!-- claim: %s / 1000 %%.1f -->%.1f<!-- /claim -->\n", path,
		math.Exp(sumOfLogs/kills)))
	if err != nil || len(findings) != 1 || findings[0].State != claims.Holds {
		t.Errorf("got %+v, %v; want the geometric mean of the outages", findings, err)
	}
}

func TestCountFormatGroupsDigitsWithSpaces(t *testing.T) {
	findings, err := newFixture(t, "").check(
		"<!-- claim: tcp.faults[leader-kill].trials * 2000 count -->12\u00a0000<!-- /claim -->\n")
	if err != nil || len(findings) != 1 || findings[0].State != claims.Holds {
		t.Errorf("got %+v, %v; want one match", findings, err)
	}
}

func TestTemplate(t *testing.T) {
	fx := newFixture(t, "")
	arm := fx.result.Summary.Arms[0]
	template := "| a | b |\n| --- | --- |\n" +
		"| {tcp.name} | {tcp.faults[leader-kill].trials} |\n| {tcp.safety.acked comma} | 1 |"
	body := fmt.Sprintf("| a | b |\n| --- | --- |\n| transport=tcp | 6 |\n| %d,%03d | 1 |",
		arm.Safety.Acked/1000, arm.Safety.Acked%1000)
	findings, err := fx.check("<!-- claim:\n" + template + "\n-->\n" + body + "\n<!-- /claim -->\n")
	if err != nil || len(findings) != 3 {
		t.Fatalf("got %+v, %v; want 3 findings", findings, err)
	}

	for i, line := range []int{13, 13, 14} {
		if findings[i].State != claims.Holds || findings[i].Line != line {
			t.Errorf("value %d: got %+v, want a match on line %d", i, findings[i], line)
		}
	}

	wrongBody := strings.Replace(body, "| 6", "| 7", 1)
	findings, err = fx.check("<!-- claim:\n" + template + "\n-->\n" + wrongBody + "\n<!-- /claim -->\n")
	if err != nil || findings[1].State != claims.Parted || findings[0].State != claims.Holds || findings[1].Line != 13 {
		t.Errorf("got %+v, %v, want a mismatch in the second value", findings, err)
	}
}

func TestTemplateLoopsExpandToLines(t *testing.T) {
	fx := newFixture(t, "")
	template := "| at | rest |\n$n in 1 64: $to in add sub: | $n $to $name | {$n * 2 %d} |\nend"
	body := "| at | rest |\n| 1 add $name | 2 |\n| 1 sub $name | 2 |\n| 64 add $name | 128 |\n| 64 sub $name | 128 |\nend"
	findings, err := fx.check("<!-- claim:\n" + template + "\n-->\n" + body + "\n<!-- /claim -->\n")
	if err != nil || len(findings) != 4 {
		t.Fatalf("got %+v, %v; want 4 findings", findings, err)
	}
	for i, f := range findings {
		if f.State != claims.Holds || f.Line != findings[0].Line+i {
			t.Errorf("value %d: got %+v, want a match on the line after the previous value", i, f)
		}
	}
	for _, line := range []string{"$n in: | {1 %d} |", "$n in 1 2", "$1 in 1: | {1 %d} |", "$n: | {1 %d} |"} {
		if _, err := fx.check("<!-- claim:\n" + line + "\n-->\nx\n<!-- /claim -->\n"); err == nil {
			t.Errorf("%q: got no error", line)
		}
	}
}

func TestExpressions(t *testing.T) {
	fx := newFixture(t, "")
	maxOutageMs := 0.0
	maxLeaderlessMs := 0.0
	kills := 0
	for _, trial := range fx.result.Trials {
		if trial.Arm == "transport=tcp" && trial.Kind == "leader-kill" {
			maxOutageMs = max(maxOutageMs, trial.OutageMs)
			maxLeaderlessMs = max(maxLeaderlessMs, trial.LeaderlessMs)
			kills = kills + 1
		}
	}

	for expression, want := range map[string]string{
		"run.verdict":                       "ok",
		"run.arms.count":                    "2",
		"run.dir":                           "run",
		"run.arms[name=transport=tcp].name": "transport=tcp",
		"run.arms[name=\"transport=tcp\"].safety.linearizable":                    "ok",
		"run.trials[arm=transport=tcp,kind=leader-kill].count":                    fmt.Sprint(kills),
		"run.trials[arm=transport=tcp,kind=leader-kill].max(outage_ms) %.3f":      fmt.Sprintf("%.3f", maxOutageMs),
		"run.trials[arm=transport=tcp,kind!=noop,outage_ms>0].count * 2 + 1 %d":   fmt.Sprint(2*kills + 1),
		"run.trials[arm=transport=tcp,kind=leader-kill].median(end_us-end_us) %d": "0",
		"run.trials[arm=transport=tcp,kind=leader-kill].max(commit_us-inject_us) / 1000 %.1f": fmt.Sprintf("%.1f",
			maxLeaderlessMs),

		"run.arms.max(faults[leader-kill].trials)": fmt.Sprint(kills),
		"1234567 comma": "1,234,567",
		"1200 us":       "1.20 ms",
		"1.5 ms":        "1.50 ms",
	} {
		findings, err := fx.check("<!-- claim: " + expression + " -->" + want + "<!-- /claim -->\n")
		if err != nil || findings[0].State != claims.Holds {
			t.Errorf("%s: got %+v, %v, want %q", expression, findings, err, want)
		}
	}
}

func TestMalformedClaimsAreRejected(t *testing.T) {
	fx := newFixture(t, "")
	for text, wantText := range map[string]string{
		"<!-- claim: tcp.steady.respons_us.p50 us -->1<!-- /claim -->":            "no field respons_us",
		"<!-- claim: run.arms[transport=udp].name -->1<!-- /claim -->":            "there is no field transport",
		"<!-- claim: run.arms[name=transport=udp].name -->1<!-- /claim -->":       "a list of 0",
		"<!-- claim: run.arms.name -->1<!-- /claim -->":                           "a list of 2",
		"<!-- claim: tcp.steady.response_us.p999 us -->1<!-- /claim -->":          "null",
		"<!-- claim: tcp.steady.response_us -->1<!-- /claim -->":                  "a single value",
		"<!-- claim: tcp.safety.acked / 7 -->1<!-- /claim -->":                    "needs a format",
		"<!-- claim: tcp.steady.response_us.p50 %s -->1<!-- /claim -->":           "verb",
		"<!-- claim: tcp.steady.response_us.p50 furlong -->1<!-- /claim -->":      "unknown format",
		"<!-- claim: udp.name -->1<!-- /claim -->":                                "no source is named",
		"<!-- claim: 1 / 0 %d -->1<!-- /claim -->":                                "not a number",
		"<!-- claim: run.trials.max(repaired_us) %d -->1<!-- /claim -->":          "no field repaired_us",
		"<!-- claim: run.trials[kind=noop].min(elect_us) %d -->1<!-- /claim -->":  "not observed",
		"<!-- claim: run.trials[kind=none].max(outage_ms) %d -->1<!-- /claim -->": "of an empty list",
		"<!-- claim: run.report[Verdict] -->1<!-- /claim -->":                     "no such file",
		"<!-- claim: run.verdict -->ok":                                           "has no <!-- /claim -->",
		"<!-- claim run.verdict -->ok<!-- /claim -->":                             "not a valid marker",
		"<!-- claims: other = nothing -->":                                        "no such file",
		"<!-- claims: run = run -->":                                              "is already defined",
		"no mark at all":                                                          "no claim in any of the files",
		"```\n<!-- claim: run.verdict -->not ok<!-- /claim -->\n```":              "no claim in any of the files",
	} {
		findings, err := fx.check(text + "\n")
		if !errors.Is(err, claims.ErrQuery) || !strings.Contains(err.Error(), wantText) {
			t.Errorf("%s: got %+v, %v, want ErrQuery containing %q", text, findings, err, wantText)
		}
		file := fx.write(header + text + "\n")
		if _, err := claims.Write([]string{file}); err == nil {
			t.Errorf("%s: Write succeeded, want an error", text)
		}
		if data, _ := os.ReadFile(file); string(data) != header+text+"\n" {
			t.Errorf("%s: the file was changed to %q", text, data)
		}
	}
}

func TestInvalidResultCannotBeQuotedUnlessDeclared(t *testing.T) {
	for _, verdict := range []result.Verdict{result.VerdictInvalid, result.VerdictUnsafe} {
		fx := newFixture(t, verdict)
		quote := "<!-- claim: tcp.name -->transport=tcp<!-- /claim -->\n"
		findings, err := fx.check(quote)
		if err != nil || findings[0].State != claims.Parted || !strings.Contains(findings[0].Why, string(verdict)) {
			t.Errorf("%s: got %+v, %v, want a mismatch", verdict, findings, err)
		}
		if _, err := claims.Write([]string{fx.write(header + quote)}); !errors.Is(err, claims.ErrQuery) {
			t.Errorf("%s: Write returned %v, want ErrQuery", verdict, err)
		}
		headerWithInvalid := strings.Replace(header, "run = run", "run = run (invalid)", 1)
		findings, err = claims.Check([]string{fx.write(headerWithInvalid + quote)})
		if err != nil || findings[0].State != claims.Holds {
			t.Errorf("%s, declared as invalid: got %+v, %v, want a match", verdict, findings, err)
		}
	}

	fx := newFixture(t, "")
	headerWithInvalid := strings.Replace(header, "run = run", "run = run (invalid)", 1)
	if _, err := claims.Check([]string{fx.write(headerWithInvalid)}); err == nil {
		t.Error("got no error for a valid result that is declared as invalid")
	}
}

// A summary written by an older release may have the verdict "ok" even though it also records that the nodes' logs
// differ.
func TestResultWithDifferentLogsIsNotQuoted(t *testing.T) {
	fx := newFixture(t, "")
	path := filepath.Join(fx.dir, "run", result.SummaryFile)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	data = []byte(strings.Replace(string(data), `"logs": "ok"`, `"logs": "violation"`, 1))
	if err := errors.Join(os.WriteFile(path, data, 0o644),
		os.Remove(filepath.Join(fx.dir, "run", result.ChecksumsFile))); err != nil {
		t.Fatal(err)
	}
	findings, err := fx.check("<!-- claim: tcp.name -->transport=tcp<!-- /claim -->\n")
	if err != nil || findings[0].State != claims.Parted || !strings.Contains(findings[0].Why, "unsafe") {
		t.Errorf("got %+v, %v, want a mismatch", findings, err)
	}
}

func TestQuotedReportSectionIsChecksummed(t *testing.T) {
	fx := newFixture(t, "")
	original := filepath.Join(fx.dir, "run")
	fx.dir = t.TempDir()
	if _, err := site.Publish(t.Context(), fx.dir, []string{original}, site.Options{}); err != nil {
		t.Fatal(err)
	}

	file := fx.write(header + "<!-- claim:\n{run.report[Verdict]}\n-->\nx\n<!-- /claim -->\n")
	if _, err := claims.Write([]string{file}); err != nil {
		t.Fatal(err)
	}
	if data, _ := os.ReadFile(file); !strings.Contains(string(data), "the history is linearizable") {
		t.Errorf("got %q, want the report's Verdict section", data)
	}

	report := filepath.Join(fx.dir, "run", "report", "report.md")
	data, err := os.ReadFile(report)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(report, append(data, ' '), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := claims.Check([]string{file}); err == nil || !strings.Contains(err.Error(), "changed since") {
		t.Errorf("modified report: got %v, want a checksum error", err)
	}
	if _, err := fx.check("<!-- claim: run.report[Weather] -->x<!-- /claim -->"); err == nil {
		t.Error("got no error for a missing section")
	}
}

func TestTemplatesInSeparateFile(t *testing.T) {
	fx := newFixture(t, "")
	templateFile := filepath.Join(fx.dir, "pages", "figures.txt")
	if err := os.Mkdir(filepath.Dir(templateFile), 0o755); err != nil {
		t.Fatal(err)
	}

	const templates = "# of the pages\nrun = ../run\ntcp = run.arms[transport=tcp]\n\n" +
		"[kills]\n{tcp.faults[leader-kill].trials}\n\n[table]\n| [{tcp.name}]({run.dir}/report) |\n"
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(templateFile, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	write(templates)
	correctText := "after <!-- claim: pages/figures.txt#kills -->6<!-- /claim --> kills\n" +
		"<!-- claim: pages/figures.txt#table -->\n| [transport=tcp](run/report) |\n<!-- /claim -->\n"
	file := fx.write(strings.Replace(correctText, "6", "7", 1))
	findings, err := claims.Check([]string{file})
	if err != nil || len(findings) != 3 || findings[0].State != claims.Parted || findings[2].State != claims.Holds {
		t.Fatalf("got %+v, %v, want three findings, of which the first is a mismatch", findings, err)
	}
	if _, err := claims.Write([]string{file}); err != nil {
		t.Fatal(err)
	}
	if data, _ := os.ReadFile(file); string(data) != correctText {
		t.Errorf("file after Write: got %q, want %q", data, correctText)
	}

	for text, wantText := range map[string]string{
		strings.Replace(templates, "[table]", "[tables]", 1): "has no template [table]",
		strings.Replace(templates, "[table]", "[kills]", 1):  "duplicate template [kills]",
		strings.Replace(templates, "../run", "../walk", 1):   "no such file",
		"run\n": "is not NAME = PATH",
	} {
		write(text)
		if _, err := claims.Check([]string{file}); !errors.Is(err, claims.ErrQuery) ||
			!strings.Contains(err.Error(), wantText) {
			t.Errorf("got %v, want an error containing %q", err, wantText)
		}
	}
}
