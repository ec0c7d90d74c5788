package logqueue

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// blockedOutput is an io.Writer whose writes block until its channel receives a value or is closed.
type blockedOutput struct {
	unblock chan struct{}
	text    strings.Builder
}

func (o *blockedOutput) Write(p []byte) (int, error) {
	<-o.unblock
	return o.text.Write(p)
}

func TestBlockedOutputLosesOnlyTheOldestLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &blockedOutput{unblock: make(chan struct{})}
		l := Wrap(slog.New(slog.NewTextHandler(out, nil))).With("node", 1)
		if Wrap(l) != l {
			t.Error("Wrap added a second queue to a logger that already has one")
		}

		l.Info("first")
		synctest.Wait()
		for i := range recordsMax + 10 {
			l.Info("line", "i", i)
		}

		start := time.Now()
		if firstFlushOK := Flush(l); firstFlushOK || Flush(l) || time.Since(start) != flushMax || Dropped(l) != 10 {
			t.Errorf("blocked output: two calls of Flush took %v in total, and %d lines were dropped; "+
				"want both calls to fail, a total time of flushMax, and 10 dropped lines", time.Since(start), Dropped(l))
		}

		close(out.unblock)
		synctest.Wait()
		l.Error("last")
		if !Flush(l) {
			t.Fatal("Flush failed on a working output")
		}

		lines := strings.Split(strings.TrimSpace(out.text.String()), "\n")
		for i, want := range map[int]string{0: "first node=1", 1: "lines=10", 2: "i=10", recordsMax + 2: "last node=1"} {
			if !strings.HasSuffix(lines[i], want) {
				t.Errorf("line %d is %q, want the suffix %q", i, lines[i], want)
			}
		}
	})
}

func TestSlowOutputStillReceivesLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &blockedOutput{unblock: make(chan struct{})}
		l := Wrap(slog.New(slog.NewTextHandler(out, nil)))
		for i := range recordsMax + 40 {
			l.Info("event")
			if i >= recordsMax+20 && i%2 == 0 {
				out.unblock <- struct{}{}
			}
			synctest.Wait()
		}
		if n := strings.Count(out.text.String(), "msg=event"); n < 5 {
			t.Errorf("got %d event lines among the 10 lines that the output accepted, want at least 5", n)
		}
		close(out.unblock)
	})
}
