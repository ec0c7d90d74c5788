package clients

import "sync"

// barrier lets concurrent reads share the request that brings a copy of the data up to date.
type barrier struct {
	running sync.Mutex // held during a round

	mu   sync.Mutex
	next *round // has not begun; nil if no read is waiting
}

type round struct {
	done chan struct{}
	err  error
}

// pass returns the error of a call of catchUp that began after pass was called. The calls do not overlap.
func (b *barrier) pass(catchUp func() error) error {
	b.mu.Lock()
	own := b.next
	isFirst := own == nil
	if isFirst {
		own = &round{done: make(chan struct{})}
		b.next = own
	}
	b.mu.Unlock()

	if isFirst {
		b.running.Lock()
		defer b.running.Unlock()

		b.mu.Lock()
		b.next = nil // this round may miss writes that precede a later read
		b.mu.Unlock()

		own.err = catchUp()
		close(own.done)
	}

	<-own.done
	return own.err
}
