package report

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/markdown"
)

// Text renders the report for a terminal. The outcome comes last, so that it is easy to find at the end of a CI log.
func (r *Report) Text() string {
	var text strings.Builder
	text.WriteString(strings.Join(r.conditions(), "\n") + "\n\n")
	if r.Blocks > 0 {
		text.WriteString(r.table().Text() + strings.Replace(legend, ". ", ".\n", 1) + "\n\n")
	}
	outcome, sentence := r.headline()
	for _, line := range slices.Concat([]string{outcome + ": " + sentence}, r.caveats(), r.movements()) {
		text.WriteString(line + "\n")
	}
	return text.String()
}

func (r *Report) markdown() string {
	outcome, sentence := r.headline()
	text := fmt.Sprintf("### raftmark ab: %s\n\n%s\n\n%s", outcome, markdown.Literal(format.Titled(sentence)),
		markdown.List(slices.Concat(r.caveats(), r.movements(), r.conditions()), markdown.Literal))
	if r.Blocks == 0 {
		return text
	}
	return text + "\n" + r.table().Markdown() + "\n" + markdown.Literal(legend) + "\n"
}

type junitSuite struct {
	XMLName  xml.Name    `xml:"testsuite"`
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Time     string      `xml:"time,attr"`
	Cases    []junitCase `xml:"testcase"`
	Out      string      `xml:"system-out"`
}

type junitCase struct {
	Name    string        `xml:"name,attr"`
	Class   string        `xml:"classname,attr"`
	Failure *junitMessage `xml:"failure"`
	Error   *junitMessage `xml:"error"`
	Skipped *junitMessage `xml:"skipped"`
}

type junitMessage struct {
	Message string `xml:"message,attr"`
}

// junit renders the report as JUnit XML, with one test case per metric. A regression is a failure, and an inconclusive
// metric is skipped. If the comparison neither passed nor failed, an additional test case reports an error.
func (r *Report) junit() ([]byte, error) {
	class := "raftmark.ab." + r.Scenario
	suite := junitSuite{Name: "raftmark ab", Time: fmt.Sprintf("%.1f", r.Seconds), Out: r.Text()}
	for _, m := range r.Metrics {
		c, message := junitCase{Name: m.Name, Class: class}, &junitMessage{string(m.Outcome)}
		if m.Outcome != ab.NotAvailable {
			message.Message += fmt.Sprintf(": %s (95%% interval %s), limit %s", change(m.Ratio), interval(m),
				format.Percent(m.Limit))
		}
		if m.Outcome == ab.Regression {
			c.Failure = message
			suite.Failures++
		} else if m.Outcome != ab.Pass {
			c.Skipped, suite.Skipped = message, suite.Skipped+1
		}
		suite.Cases = append(suite.Cases, c)
	}

	if r.Error != "" || (r.Outcome != ab.Pass && r.Outcome != ab.Regression) {
		outcome, sentence := r.headline()
		suite.Errors++
		suite.Cases = append(suite.Cases,
			junitCase{Name: "comparison", Class: class, Error: &junitMessage{outcome + ": " + sentence}})
	}

	suite.Tests = len(suite.Cases)
	body, err := xml.MarshalIndent(struct {
		XMLName xml.Name `xml:"testsuites"`
		Suite   junitSuite
	}{Suite: suite}, "", "  ")
	return []byte(xml.Header + string(body) + "\n"), err
}
