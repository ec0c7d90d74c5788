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
	// handshakesMax is the number of sequential connection attempts per address.
	handshakesMax = 20
	// acceptedMax ends the measurement of an open port early. Its service sees connections without a login, and may ban
	// this host: fail2ban does so at the fifth, ufw's limit at the sixth, and sshd's PerSourcePenalties after 15. Three
	// still give a median that one lost packet does not change. A refused attempt reaches no service.
	acceptedMax = 3
	// measureMax is the timeout of each connection attempt.
	measureMax = 5 * time.Second
)

// RoundTrips summarizes the durations of the TCP connection attempts to one host.
type RoundTrips struct {
	Address               string
	Handshakes            int
	Min, Median, P90, Max time.Duration
}

// String returns the measurement as one line.
func (r RoundTrips) String() string {
	return fmt.Sprintf("Measured %s, %d TCP handshakes: minimum %v, median %v, p90 %v, maximum %v.", r.Address,
		r.Handshakes, r.Min, r.Median, r.P90, r.Max)
}

// Measure times TCP connection attempts to each HOST:PORT address. An attempt takes one round trip, even if it is
// refused. The returned Network describes the slowest host, with the median as the round-trip time and p90 minus the
// median as the jitter.
func Measure(ctx context.Context, to []string) (slowest Network, all []RoundTrips, err error) {
	for i, address := range to {
		if slices.Contains(to[:i], address) {
			continue
		}

		r, err := measureAddress(ctx, address)
		if err != nil {
			return Network{}, nil, fmt.Errorf("measure the round trip to %s: %w", address, err)
		}

		all = append(all, r)
		if r.Median > slowest.RoundTrip {
			slowest = Network{RoundTrip: r.Median, Jitter: min(r.Median, r.P90-r.Median)}
		}
	}

	slowest.RoundTrip = max(slowest.RoundTrip, RoundTripMin) // lower values give the same advice
	return slowest, all, nil
}

func measureAddress(ctx context.Context, address string) (RoundTrips, error) {
	var times []time.Duration
	resolved := address
	for accepted := 0; accepted < acceptedMax && len(times) < handshakesMax; {
		h, err := connect(ctx, resolved)
		if err != nil {
			return RoundTrips{}, err
		}

		resolved = h.address
		times = append(times, h.took.Round(time.Microsecond))
		if h.accepted {
			accepted++
		}
	}

	slices.Sort(times)
	n := len(times)
	return RoundTrips{
		Address:    address,
		Handshakes: n,
		Min:        times[0],
		Median:     times[n/2],
		P90:        times[(9*n+9)/10-1],
		Max:        times[n-1],
	}, nil
}

// handshake is a connection attempt that was accepted or refused.
type handshake struct {
	address  string // the IP address and the port that answered
	accepted bool
	took     time.Duration // without the DNS lookup
}

func connect(ctx context.Context, address string) (handshake, error) {
	var began time.Time
	dialer := net.Dialer{
		Timeout:       measureMax,
		FallbackDelay: -1, // one attempt at a time
		Control: func(string, string, syscall.RawConn) error {
			began = time.Now()
			return nil
		},
	}

	conn, err := dialer.DialContext(ctx, "tcp", address)
	took := time.Since(began)
	if op := (*net.OpError)(nil); errors.Is(err, syscall.ECONNREFUSED) && errors.As(err, &op) && op.Addr != nil {
		return handshake{address: op.Addr.String(), took: took}, nil
	}
	if err != nil {
		return handshake{}, err
	}
	return handshake{address: conn.RemoteAddr().String(), accepted: true, took: took}, conn.Close()
}
