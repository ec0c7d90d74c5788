package agent

import (
	"context"
	"math"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// The first third of the transfer is slow, like a congestion window that opens.
func TestReceiveRateOmitsTheSlowStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		go func() {
			for ms := 0; ; ms++ {
				if _, err := far.Write(make([]byte, min(1250, 1+25*ms))); err != nil {
					return
				}
				time.Sleep(time.Millisecond)
			}
		}()

		got, err := receiveRate(near, Transfer{Omitted: 100 * time.Millisecond, Length: 300 * time.Millisecond})
		if err != nil || math.Abs(got-10e6) > 1e4 {
			t.Errorf("got %v bit/s and error %v, want 10e6", got, err)
		}
		_ = near.Close()
		time.Sleep(time.Second)
	})
}

func TestBandwidthNeedsTheKey(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	go echoStreams(l, "right")

	brief := Transfer{Length: 20 * time.Millisecond}
	for _, measure := range []func(context.Context, string, string, Transfer) (float64, error){
		UploadRate, DownloadRate,
	} {
		if rate, err := measure(t.Context(), l.Addr().String(), "right", brief); err != nil || rate <= 0 {
			t.Errorf("got the rate %v and error %v, want a rate", rate, err)
		}
		if _, err := measure(t.Context(), l.Addr().String(), "wrong", brief); err == nil {
			t.Error("got a transfer with the wrong key")
		}
	}
}
