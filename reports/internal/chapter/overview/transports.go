package overview

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// ratio returns a metric over transport to, divided by the same metric over transport from.
func (p Part) ratio(name, from, to string) (c stats.Comparison, ok bool) {
	arms := map[string]*result.Arm{}
	for _, a := range p.Arms {
		if axes, _ := analysis.Axes(a.Name); slices.Equal(axes, []string{"transport"}) {
			arms[transport(a)] = &a.Arm
		}
	}

	switch {
	case arms[from] == nil || arms[to] == nil:
		return stats.Comparison{}, false
	case len(arms[to].Closed) > 0:
		return analysis.PeakRatio(p.Result, arms[from], arms[to], name)
	}
	return analysis.Ratios(p.Result, arms[from].Name, arms[to].Name)(analysis.Key{Name: name})
}

// fasterEncrypted compares QUIC with TLS, and says which transports are encrypted.
func (p Part) fasterEncrypted() string {
	has := func(name string) bool {
		return slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return transport(a) == name })
	}
	plain := ""
	if has("tcp") {
		plain = " TCP is not encrypted."
	}

	latency := "commit latency"
	c, ok := p.ratio(metric.CommitP50, "tls", "quic")
	if !ok {
		latency = "response time"
		c, ok = p.ratio(metric.ResponseP50, "tls", "quic")
	}
	if !ok {
		if has("tcp") && has("quic") {
			return "QUIC is encrypted and TCP is not, so their difference includes the cost of encryption."
		}
		return ""
	}

	verdict := "This run does not decide which encrypted transport is faster"
	switch {
	case c.Low > 1:
		verdict = "TLS is the faster encrypted transport"
	case c.High < 1:
		verdict = "QUIC is the faster encrypted transport"
	case c.Outcome == stats.Equivalent:
		verdict = "The encrypted transports are equivalent within 10%"
	}

	return fmt.Sprintf("%s: the median %s of QUIC is %.2f times that of TLS, with a 95%% confidence "+
		"interval of %s.%s", verdict, latency, c.Ratio, c.Bounds(), plain)
}

// ratios shows the cost of encryption, and the difference between the encrypted transports.
func (p Part) ratios() *table.Table {
	t := format.Table("The mean ratio over runs, with its 95% confidence interval. An interval that includes 1 is "+
		"inconclusive.", 1, "latency", "TLS ÷ TCP", "QUIC ÷ TLS")
	rows := [][2]string{{"response p50", metric.ResponseP50}, {"response p99", metric.ResponseP99}}
	if p.Arms[0].Steady.WriteResponseUs.N > 0 {
		rows = [][2]string{
			{"write p50", metric.WriteResponseP50}, {"write p99", metric.WriteResponseP99}, {"read p50", metric.ReadResponseP50},
		}
	}

	commit := [][2]string{{"commit p50", metric.CommitP50}, {"commit p99", metric.CommitP99}}
	if p.Arms[0].Steady.StallUs > 0 { // one stall can set the p99 of a short run, so its ratio says little
		commit = commit[:1]
		rows = slices.DeleteFunc(rows, func(row [2]string) bool { return !metric.Named(row[1]).Robust })
		rows = append(rows, [2]string{"p90", metric.ResponseP90}, [2]string{"slowest of 100", metric.SlowestOf100})
	}

	for _, row := range append(commit, rows...) {
		cells := []table.Cell{table.Of(row[0]), format.Missing(), format.Missing()}
		for i, pair := range [][2]string{{"tcp", "tls"}, {"tls", "quic"}} {
			if c, ok := p.ratio(row[1], pair[0], pair[1]); ok {
				cells[1+i] = table.Of(c.Brief())
			}
		}
		if !cells[1].Blank || !cells[2].Blank {
			t.Add(cells...)
		}
	}

	return t
}
