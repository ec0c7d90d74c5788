package scrape

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
)

// valueMax excludes NaN and infinities, and keeps sums finite. bucketsMax bounds the size of a stored histogram.
const valueMax, bucketsMax = 1e30, 256

// textBytesMax bounds the memory of the parser, which needs many times the size of its input.
const textBytesMax = 16 << 20

// Selector selects the series of one quantity.
type Selector struct {
	Name   *regexp.Regexp
	Labels map[string]*regexp.Regexp // an absent label has the value ""
	Scale  float64                   // converts the metric's unit to the quantity's
}

// Values holds the quantities of one scrape.
type Values = map[scraped.Quantity]scraped.Value

// seriesOf matches a TYPE line or a sample. Its groups are the series or declaration, the keyword, and the name.
var seriesOf = regexp.MustCompile(`^((#[ \t]*TYPE[ \t]+)?(?:\{[ \t]*)?("[^"]*"|[\w:]+)(?:.*\})?)`)

// selectLines reduces a reply to the selected metrics, and returns the original number of each remaining line. The
// parser is stricter than a Prometheus server, so declarations move to the front, and repeated declarations and series
// are dropped.
func selectLines(text string, selectors map[scraped.Quantity]Selector) (selected string, numbers []int) {
	all := slices.Collect(maps.Values(selectors))
	wanted := map[string]bool{}
	seen := map[string]bool{}
	var types, samples strings.Builder
	var sampleNumbers []int
	number := 0
	for line := range strings.Lines(text) {
		number, line = number+1, strings.TrimSpace(line)
		m := seriesOf.FindStringSubmatch(line)
		if m == nil || seen[m[1]] {
			continue
		}

		name := strings.Trim(m[3], `"`)
		if _, known := wanted[name]; !known {
			wanted[name] = slices.ContainsFunc(all, func(s Selector) bool { return s.selects(name) })
		}
		if !wanted[name] {
			continue
		}

		seen[m[1]] = true
		if m[2] != "" {
			types.WriteString(line + "\n")
			numbers = append(numbers, number)
		} else {
			samples.WriteString(line + "\n")
			sampleNumbers = append(sampleNumbers, number)
		}
	}

	return types.String() + samples.String(), append(numbers, sampleNumbers...)
}

// selects reports whether a name is that of a selected metric, or of a part of it.
func (s Selector) selects(name string) bool {
	return slices.ContainsFunc([]string{"", "_bucket", "_sum", "_count"}, func(suffix string) bool {
		family, ok := strings.CutSuffix(name, suffix)
		return ok && s.Name.MatchString(family)
	})
}

// Parse extracts quantities from Prometheus's text format. It ignores the lines of other metrics, even if they are
// not valid.
func Parse(text string, selectors map[scraped.Quantity]Selector) (Values, error) {
	if len(text) > textBytesMax {
		return nil, fmt.Errorf("the reply has %d bytes, want at most %d MiB", len(text), textBytesMax>>20)
	}

	text, numbers := selectLines(text, selectors)
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	if err != nil { // its message quotes the reply, which may contain secrets
		at, _ := errors.AsType[expfmt.ParseError](err)
		return nil, fmt.Errorf("line %d of the reply is not in Prometheus's text format",
			numbers[min(max(at.Line, 1), len(numbers))-1])
	}

	values := Values{}
	for _, name := range slices.Sorted(maps.Keys(families)) { // a sum in another order could look like a counter reset
		for q, s := range selectors {
			if !s.Name.MatchString(name) {
				continue
			}

			for _, m := range families[name].GetMetric() {
				labels, matches, h := map[string]string{}, true, m.GetHistogram()
				for _, l := range m.GetLabel() {
					labels[l.GetName()] = l.GetValue()
				}

				for label, want := range s.Labels {
					matches = matches && want.MatchString(labels[label])
				}
				v := scraped.Value{ // a series has one type, and the other getters return 0
					Sum: s.Scale * (m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetUntyped().GetValue() +
						m.GetSummary().GetSampleSum() + h.GetSampleSum()),
					Count: float64(m.GetSummary().GetSampleCount() + h.GetSampleCount()),
				}

				for _, b := range h.GetBucket() {
					if bound := s.Scale * b.GetUpperBound(); math.Abs(bound) < valueMax && len(v.Buckets) < bucketsMax {
						v.Buckets = append(v.Buckets, scraped.Bucket{Max: bound, Count: float64(b.GetCumulativeCount())})
					}
				}

				if total := values[q]; matches && math.Abs(v.Sum) < valueMax {
					total.Add(v, 1)
					total.Series++
					values[q] = total
				}
			}
		}
	}

	if len(values) == 0 {
		return nil, errors.New("the reply has none of the metrics that the system file maps")
	}
	return values, nil
}
