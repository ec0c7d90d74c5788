package kv

import (
	"runtime"
	"strings"
)

// rewriteFunction ends the name of the function in which Pebble copies the values of a blob file.
const rewriteFunction = ".(*blobFileRewriter).Rewrite"

// parkFailedRewrite is called after a failed read of a blob file. If the reader is a rewrite, it stops the state
// machine, abandons the engine, and never returns. Pebble v2.1.7 would panic if it got the error, on a goroutine where
// the panic cannot be recovered. The process would then crash without reporting the cause.
func (m *Pebble) parkFailedRewrite(err error) {
	if !calledByRewrite() {
		return
	}
	m.panicked.Store(true)
	_ = m.failure.Set(err)
	close(m.rewriteParked) // only once, because Pebble runs one rewrite at a time
	select {}
}

// calledByRewrite inspects the stack, because Pebble has no public way to tell a rewrite's reads from others: they
// share the open files, and its events do not identify the goroutine. TestRewriteIsRecognizedOnTheStack fails if an
// upgrade renames the function.
func calledByRewrite() bool {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasSuffix(frame.Function, rewriteFunction) {
			return true
		}
	}
	return false
}

// closeEngine closes the engine, but does not wait for a rewrite that was parked meanwhile.
func (m *Pebble) closeEngine() error {
	closed := make(chan error, 1)
	go func() {
		err, _ := m.failure.Guard(m.db.Close)
		closed <- err
	}()

	select {
	case err := <-closed:
		return err
	case <-m.rewriteParked:
		return nil // m.failure has the error
	}
}
