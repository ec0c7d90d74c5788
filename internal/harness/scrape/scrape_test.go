package scrape

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"testing"

	"github.com/raftmark/raftmark/internal/analysis/scraped"
)

const exposition = `# TYPE io_ms histogram
io_ms_bucket{op="sync",le="500"} %[1]d
io_ms_bucket{op="sync",le="+Inf"} %[1]d
io_ms_sum{op="sync"} %[1]d000
io_ms_count{op="sync"} %[1]d
io_ms_sum{op="read"} %[1]d
io_ms_count{op="read"} %[1]d
io_broken{op="sync"} NaN
`

var selectors = map[scraped.Quantity]Selector{
	scraped.LogFsync: {Name: regexp.MustCompile("io_.*"), Labels: map[string]string{"op": "sync"}, Scale: 1e-3},
}

func TestIncreaseAcrossAResetAndFailedScrapes(t *testing.T) {
	var m scraped.Member
	for _, count := range []int{100, 104, 2, 4} {
		values, err := Parse(fmt.Sprintf(exposition, count), selectors)
		if err != nil {
			t.Fatal(err)
		}
		m.Scrapes = append(m.Scrapes, scraped.Scrape{Error: "down"}, scraped.Scrape{Values: values})
	}
	want := scraped.Value{Sum: 8, Count: 8, Buckets: []scraped.Bucket{{Max: 0.5, Count: 8}}}
	if got, reset := m.Increase(scraped.LogFsync); !reset || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and reset %v, want %+v after a reset", got, reset, want)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(fmt.Sprintf(exposition, 1))
	f.Add("# TYPE io_a summary\nio_a{op=\"sync\",quantile=\"0.5\"} 1\n{\"io_b\"} 1\n")
	f.Add("{}\n")
	f.Add("# TYPE a gauge\n{} 1\n")
	f.Fuzz(func(t *testing.T, text string) {
		values, _ := Parse(text, selectors)
		if _, err := json.Marshal(values); err != nil {
			t.Errorf("the values cannot be stored: %v", err)
		}
	})
}
