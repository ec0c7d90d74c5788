// Package sleep waits more precisely than the Go runtime's timers, which can be a millisecond late in an idle process
// and share one poller with all sockets.
//
// On Linux it uses nanosleep(2) and clock_nanosleep(2), and tunes the calling thread's timer slack and time slice. On
// other systems it falls back to [time.Sleep]. A signal ends a sleep early, so callers must recheck the clock.
//
// A goroutine must be locked to its thread before it tunes the thread.
package sleep
