package storage

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Failure records the first error of a storage engine. That error is sticky, and stops the node (fail-stop). A Failure
// also serves as the engine's logger and background error handler, because Pebble reports some errors only through
// those. The zero value is not usable.
type Failure struct {
	name    string
	logger  *slog.Logger
	opening atomic.Bool
	mu      sync.Mutex
	err     error
	failed  chan struct{} // closed when err is set
}

// NewFailure returns a Failure for the named engine, which logs to logger.
func NewFailure(name string, logger *slog.Logger) *Failure {
	return &Failure{name: name, logger: logger, failed: make(chan struct{})}
}

// Set records err, unless it is nil or an error is already recorded. It returns the sticky error.
func (f *Failure) Set(err error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err == nil && err != nil {
		f.err = err
		close(f.failed)
		f.logger.Warn(f.name+" stopped", "err", err) // the engine's owner decides how the node reacts
	}
	return f.err
}

// Get returns the sticky error, or nil.
func (f *Failure) Get() error {
	select {
	case <-f.failed: // err no longer changes
		return f.err
	default:
		return nil
	}
}

// Failed returns a channel that is closed when an error is recorded, including one from background work.
func (f *Failure) Failed() <-chan struct{} { return f.failed }

// Background records an error from the engine's background work, which the engine would otherwise retry.
func (f *Failure) Background(err error) {
	_ = f.Set(fmt.Errorf("%s: %w", f.name, err))
	if f.opening.Load() {
		// The engine is still opening and will never be used (see Open). Exit the goroutine, or it would retry forever.
		runtime.Goexit()
	}
}

// Found records corruption that the engine detected during a read. Unlike Background, it never exits the goroutine,
// because the engine must release its buffers. The engine then reports the same error to its caller or to Background.
func (f *Failure) Found(damage error) { _ = f.Set(fmt.Errorf("%s: %w", f.name, damage)) }

// openGrace is how long Open waits for its callback to return after a failure.
const openGrace = 200 * time.Millisecond

// Open runs the callback open, which opens the engine, and returns its error or the sticky error. Pebble flushes
// recovered data while it opens, and retries forever if the flush fails. The callback therefore runs on its own
// goroutine, which is abandoned if it does not return after a failure. In that case, the caller must not use anything
// that the callback opened.
func (f *Failure) Open(open func() error) error {
	f.opening.Store(true)
	defer f.opening.Store(false)

	done := make(chan error, 1)
	go func() {
		err, _ := f.Guard(open)
		done <- err
	}()
	select {
	case err := <-done:
		return errors.Join(err, f.Get())
	case <-f.failed:
	}

	select {
	case err := <-done:
		return errors.Join(err, f.Get())
	case <-time.After(openGrace):
		return f.Get()
	}
}

// Infof discards the engine's informational messages.
func (f *Failure) Infof(string, ...any) {}

// Errorf logs an engine error as a warning. It does not record the error, because the engine also returns it.
func (f *Failure) Errorf(format string, args ...any) {
	f.logger.Warn(f.name, "err", fmt.Sprintf(format, args...))
}

// Fatalf records a fatal engine error instead of exiting. The engine then returns an error or panics; see Guard.
func (f *Failure) Fatalf(format string, args ...any) {
	_ = f.Set(fmt.Errorf(f.name+": "+format, args...))
}

// Guard calls the engine and converts a panic, which the engine also uses for I/O errors, into an error. Do not call
// the engine again after a panic: it may still hold its locks.
func (f *Failure) Guard(call func() error) (err error, panicked bool) {
	defer func() {
		if r := recover(); r != nil {
			panicked = true
			if cause, ok := r.(error); ok {
				err = fmt.Errorf("%s: %w", f.name, cause)
			} else {
				err = fmt.Errorf("%s: %v", f.name, r)
			}
		}
	}()
	return call(), false
}
