package clients

import (
	"errors"
	"time"
)

// slotWaitMax is how long a request waits for a slot. A client does not know a request's deadline. With a longer queue,
// the requests that raftmark has given up on would keep the server overloaded after an outage.
const slotWaitMax = time.Second

// slots limits the requests in flight.
type slots chan struct{}

// take returns a definite error if no slot becomes free, so that raftmark retries the request until its deadline.
func (s slots) take() error {
	select {
	case s <- struct{}{}:
		return nil
	case <-time.After(slotWaitMax):
		return unavailable(errors.New("the server has not answered the requests in flight"))
	}
}

func (s slots) release() { <-s }
