package loadgen

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Failure reasons quote the server's error text. Errors that differ only in numbers are grouped. Control characters are
// replaced with spaces, so that they cannot affect the user's terminal.
func TestReasonsQuoteServerErrors(t *testing.T) {
	h := NewHistograms()
	record := func(outcome Outcome, err error) {
		h.Record(&Op{Outcome: outcome, Err: err, Dispatched: -1, Sent: -1})
	}
	for port := range 3 {
		record(Failed, fmt.Errorf("MOVED 1%d 127.0.0.1:700%d", port, port))
	}

	record(Unknown, errors.New("connection broken"))
	record(Failed, errors.New("ERR \x1b[2J gone\r\n"))
	record(OK, nil)
	s := h.Stats()
	want := "3 failed: MOVED 10 127.0.0.1:7000|1 unknown: connection broken|1 failed: ERR  [2J gone  "
	if got := joinReasons(*s.Reasons); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}

	for i := range 100 {
		record(Failed, errors.New(strings.Repeat("x", i+1)))
	}
	n := int64(0)
	for _, r := range *h.Stats().Reasons {
		n += r.N
	}
	if got := len(*h.Stats().Reasons); got != reasonsMax || n != 105 {
		t.Errorf("got %d reasons for %d operations, want %d reasons for 105 operations", got, n, reasonsMax)
	}

	s = Stats{Offered: 7, Reasons: &[]Reason{{Outcome: "failed", Text: "NOAUTH", N: 7}}}
	if got := strings.Join(s.Invalid(), "\n"); !strings.Contains(got, "acknowledged: NOAUTH") {
		t.Errorf("got invalidity reasons %s, want them to quote the server's NOAUTH error", got)
	}
}

func TestTraceGroupsErrorsAndCountsLimits(t *testing.T) {
	trace := NewTrace(1, 0)
	for i, key := range []string{"k:0a1", "k:ff2", "k:3"} {
		trace.Record(&Op{Intended: time.Duration(i), Outcome: Failed, Err: fmt.Errorf("no quota for %s", key)})
	}
	retriedOp := &Op{}
	retriedOp.NoteLimit(fmt.Errorf("dial: %w", syscall.EMFILE))
	trace.Record(retriedOp)
	if got := joinReasons(slices.Collect(maps.Values(trace.Reasons(1, Forever)))); got != "2 failed: no quota for k:0a1" {
		t.Errorf("got reasons %s, want one group of 2 failures", got)
	}
	if got := StatsOf(trace.Entries(), 0, 1); got.Limited != 1 || len(got.disturbed()) != 1 {
		t.Errorf("got %d operations that hit a resource limit and disturbance warnings %q, want one of each", got.Limited,
			got.disturbed())
	}
}

func TestEveryUnsuccessfulOperationHasAReason(t *testing.T) {
	for outcome, want := range map[Outcome]error{Shed: errShed, Failed: errNoReason, Unknown: errNoReason} {
		trace := NewTrace(1, 0)
		trace.Record(&Op{Outcome: outcome})
		got := joinReasons(slices.Collect(maps.Values(trace.Reasons(0, Forever))))
		if got != fmt.Sprintf("1 %v: %v", outcome, want) {
			t.Errorf("got the reasons %q, want %q", got, want)
		}
	}
}

func joinReasons(reasons []Reason) string {
	var texts []string
	for _, r := range reasons {
		texts = append(texts, r.String())
	}
	return strings.Join(texts, "|")
}

func TestEchoedValuesDoNotSplitAReason(t *testing.T) {
	h := NewHistograms()
	for _, op := range generateOps(t, Workload{}, 1, 100) {
		op.Outcome = Failed
		op.Err = fmt.Errorf("%w: unknown command 'CAS', with args: '%s' '%.90s'", ErrRefused, op.Key, op.Value)
		h.Record(&op)
	}

	got := *h.Stats().Reasons
	if len(got) != 1 || !got[0].Reply || !strings.Contains(got[0].Text, "'CAS'") ||
		!strings.HasSuffix(got[0].Text, "...") {
		t.Errorf("got reasons %s, want one reply that names the command and omits the filler", joinReasons(got))
	}
}

func TestVerdictQuotesANamedReason(t *testing.T) {
	h := NewHistograms()
	for i := range 100 {
		h.Record(&Op{Outcome: Failed, Err: errors.New(strings.Repeat("x", i+1))})
	}

	s := h.Stats()
	if got := messages(s.unserved())[0]; !strings.HasSuffix(got, ": x") || (*s.Reasons)[0].Reply {
		t.Errorf("got %q and %+v, want the first error, which is not a server's reply", got, (*s.Reasons)[0])
	}
}
