package advise

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"
)

const (
	// measured is the number of sequential connections opened to each host.
	measured = 20
	// measureMax is the timeout of each connection attempt.
	measureMax = 5 * time.Second
)

// RoundTrips summarizes the durations of the TCP connection attempts to one host.
type RoundTrips struct {
	Address               string
	Min, Median, P90, Max time.Duration
}

// String returns the measurement as one line.
func (r RoundTrips) String() string {
	return fmt.Sprintf("Measured %s, %d TCP handshakes: minimum %v, median %v, p90 %v, maximum %v.", r.Address, measured,
		r.Min, r.Median, r.P90, r.Max)
}

// Measure times TCP connection attempts to each HOST:PORT address. An attempt takes one round trip, even if it is
// refused. The returned Network describes the slowest host, with the median as the round-trip time and p90 minus the
// median as the jitter.
func Measure(ctx context.Context, to []string) (slowest Network, all []RoundTrips, err error) {
	for _, address := range to {
		// The first attempt is not counted, because it includes the DNS lookup.
		times := make([]time.Duration, 1+measured)
		resolved := address
		for i := range times {
			began := time.Now()
			if resolved, err = connect(ctx, resolved); err != nil {
				return Network{}, nil, fmt.Errorf("measure the round trip to %s: %w", address, err)
			}
			times[i] = time.Since(began).Round(time.Microsecond)
		}

		times = times[1:]
		slices.Sort(times)
		r := RoundTrips{address, times[0], times[measured/2], times[measured*9/10-1], times[measured-1]}
		all = append(all, r)
		if r.Median > slowest.RoundTrip {
			slowest = Network{RoundTrip: r.Median, Jitter: min(r.Median, r.P90-r.Median)}
		}
	}

	slowest.RoundTrip = max(slowest.RoundTrip, RoundTripMin) // lower values give the same advice
	return slowest, all, nil
}

// connect returns the IP address and the port that accepted or refused the connection.
func connect(ctx context.Context, address string) (string, error) {
	conn, err := (&net.Dialer{Timeout: measureMax}).DialContext(ctx, "tcp", address)
	if op := (*net.OpError)(nil); errors.Is(err, syscall.ECONNREFUSED) && errors.As(err, &op) && op.Addr != nil {
		return op.Addr.String(), nil
	}
	if err != nil {
		return "", err
	}
	return conn.RemoteAddr().String(), conn.Close()
}
