package diagnosis

import (
	"cmp"
	"maps"
	"slices"
)

// ledger maps each item to its mean time per request.
type ledger map[item]float64

// ledgers holds one ledger per group of requests.
type ledgers struct {
	ordinary, slow, all ledger
	accountants         []*accountant
}

// ledgersOf combines recordings into ledgers, weighting the recordings equally.
func (d *Diagnosis) ledgersOf(recordings []*Recording) ledgers {
	l := ledgers{ordinary: ledger{}, slow: ledger{}, all: ledger{}}
	tails := 0
	for _, r := range recordings {
		tails += min(1, len(r.Tail))
	}

	for _, r := range recordings {
		a := newAccountant(placed{r, d.topology})
		l.accountants = append(l.accountants, a)
		add := func(to ledger, requests []Request, weight float64) {
			for i := range requests {
				for _, c := range a.account(&requests[i]) {
					to[c.item] += c.us * weight / float64(len(requests))
				}
			}
		}
		weight := 1 / float64(len(recordings))
		add(l.ordinary, middle(r.Body), weight)
		add(l.slow, r.Tail, 1/float64(max(1, tails)))
		add(l.all, r.Body, 0.99*weight)
		add(l.all, r.Tail, 0.01*weight)
	}

	return l
}

// medianIsWide reports whether the mean of the median requests is far from the p50. That happens if the p50 is near the
// gap between two groups of requests, such as those of near and of distant clients.
func (l ledgers) medianIsWide() bool {
	const factor = 1.25
	var p50 float64
	for _, a := range l.accountants {
		p50 += float64(a.Body[len(a.Body)/2].latency()) / float64(len(l.accountants))
	}
	mean := l.ordinary.of("")
	return mean > factor*p50 || p50 > factor*mean
}

// items returns the items in a fixed order, so that sums are reproducible.
func (l ledger) items() []item {
	return slices.SortedFunc(maps.Keys(l), func(a, b item) int {
		return cmp.Or(cmp.Compare(a.code, b.code), cmp.Compare(a.how, b.how), cmp.Compare(a.node, b.node))
	})
}

// of returns the total time attributed to a cause, or to all causes if code is empty.
func (l ledger) of(code Code) (us float64) {
	for _, it := range l.items() {
		if code == "" || it.code == code {
			us += l[it]
		}
	}
	return us
}
