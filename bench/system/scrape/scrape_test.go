package scrape

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/scraped"
	"github.com/raftmark/raftmark/bench/system/product"
)

const prometheusText = `# TYPE io_ms histogram
io_ms_bucket{op="sync",le="500"} %[1]d
io_ms_bucket{op="sync",le="+Inf"} %[1]d
io_ms_sum{op="sync"} %[1]d000
io_ms_count{op="sync"} %[1]d
io_ms_sum{op="read"} %[1]d
io_ms_count{op="read"} %[1]d
io_broken{op="sync"} NaN
`

var selectors = map[scraped.Quantity]Selector{
	scraped.LogFsync: {
		Name:   regexp.MustCompile("io_.*"),
		Labels: map[string]*regexp.Regexp{"op": regexp.MustCompile("sync")},
		Scale:  1e-3,
	},
}

func TestIncreaseHandlesCounterResetAndFailedScrapes(t *testing.T) {
	var m scraped.Member
	for _, count := range []int{100, 104, 2, 4} {
		values, err := Parse(fmt.Sprintf(prometheusText, count), selectors)
		if err != nil {
			t.Fatal(err)
		}
		m.Scrapes = append(m.Scrapes, scraped.Scrape{Error: "down"}, scraped.Scrape{Values: values})
	}
	want := scraped.Value{Sum: 8, Count: 8, Buckets: []scraped.Bucket{{Max: 0.5, Count: 8}}}
	if got, wasReset := m.Increase(scraped.LogFsync); !wasReset || !reflect.DeepEqual(got, want) {
		t.Errorf("got increase %+v and reset = %v, want %+v and a detected counter reset", got, wasReset, want)
	}
}

func TestParseAcceptsWhatPrometheusAccepts(t *testing.T) {
	valid := fmt.Sprintf(prometheusText, 3)
	want, err := Parse(valid, selectors)
	if err != nil {
		t.Fatal(err)
	}

	declaration, samples, _ := strings.Cut(valid, "\n")
	for name, text := range map[string]string{
		"an unused metric is declared twice": strings.Repeat("# HELP a x\n# TYPE a gauge\na 1\n", 2) + valid,
		"an unused metric is not valid":      "# TYPE a info\na{ 1\n" + valid,
		"the used metric appears twice":      valid + valid,
		"the declaration is last":            samples + declaration,
		"lines end with CRLF":                strings.ReplaceAll(valid, "\n", "\r\n"),
	} {
		if got, err := Parse(text, selectors); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v and error %v, want %v", name, got, err, want)
		}
	}

	if _, err := Parse("a 1\n\nio_a x\n"+valid, selectors); !strings.Contains(fmt.Sprint(err), "line 3 ") {
		t.Errorf("a used metric is not valid: got %v, want an error about line 3", err)
	}
}

func TestOversizedReplyIsRejected(t *testing.T) {
	if _, err := Parse(fmt.Sprintf(prometheusText, 1)+strings.Repeat("\n", textBytesMax), selectors); err == nil {
		t.Error("Parse accepted a reply above the size limit")
	}
}

func TestRejectedPingIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pingCounts [3]int
		got, err := Observe(t.Context(), &Source{
			Addresses: []string{"answers", "times out", "rejects"},
			Scrape:    func(context.Context, int) (Values, error) { return nil, nil },
			Ping: func(_ context.Context, i int) error {
				pingCounts[i]++
				return []error{nil, context.DeadlineExceeded, product.Fatal(errors.New("404"))}[i]
			},
		}, time.Minute)
		if err != nil || len(got.Members[0].Pings) != pingCounts[0] || pingCounts[0] > pings || pingCounts[1] < pings/2 ||
			pingCounts[2] != 1 {
			t.Errorf("got ping counts %v for the replying, timing-out and rejecting nodes (error: %v), "+
				"want repeated pings for the first two nodes, and a single ping for the rejecting node", pingCounts, err)
		}
	})
}

func TestObserveRecordsStallsHungMembersAndLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var once sync.Once
		got, err := Observe(t.Context(), &Source{
			Addresses: []string{"stalls", "hangs", "is unreachable"},
			Scrape: func(ctx context.Context, i int) (Values, error) {
				if i > 0 {
					<-ctx.Done()
				}
				return nil, []error{nil, ctx.Err(), product.Refused(context.DeadlineExceeded)}[i]
			},
			Ping: func(_ context.Context, i int) error {
				if i == 0 {
					once.Do(func() { time.Sleep(time.Second) })
				}
				return nil
			},
			Lists: func(context.Context, int) map[scraped.List][]scraped.Item {
				return map[scraped.List][]scraped.Item{scraped.Alarms: nil}
			},
		}, 10*time.Second)
		if err != nil {
			t.Fatal(err)
		}

		for i, m := range got.Members {
			if m.Scrapes[0].Hung != (i == 1) || (m.Lists != nil) != (i == 0) {
				t.Errorf("the member that %s: got hung = %t and lists %v", m.Address, m.Scrapes[0].Hung, m.Lists)
			}
		}
		if s := got.Members[0].Scrapes; s[0].PingMax != 1 || s[1].PingMax != 0 {
			t.Errorf("got waits of %v s and %v s in the first two rounds, want 1 and 0", s[0].PingMax, s[1].PingMax)
		}
	})
}

func FuzzParse(f *testing.F) {
	f.Add(fmt.Sprintf(prometheusText, 1))
	f.Add("# TYPE io_a summary\nio_a{op=\"sync\",quantile=\"0.5\"} 1\n{\"io_b\"} 1\n")
	f.Add("{}\n")
	f.Add("# TYPE a gauge\n{} 1\n")
	f.Fuzz(func(t *testing.T, text string) {
		values, _ := Parse(text, selectors)
		if _, err := json.Marshal(values); err != nil {
			t.Errorf("the parsed values cannot be encoded as JSON: %v", err)
		}
	})
}
