package format

import "testing"

// Each pair has the output of a formatting function and the expected text.
func TestFormats(t *testing.T) {
	for _, c := range [][2]string{
		{Words("p99 of each arm: quic / tls."), "p99 of each arm: QUIC / TLS."},
		{Words("transport=tcp response-transport-quic.hgrm"), "transport=tcp response-transport-quic.hgrm"},
		{Words("for tls, set transport: tls"), "for TLS, set transport: tls"},
		{Arm("disconnect hints false"), "no disconnect hints"}, {Arm("disconnect hints true"), "disconnect hints"},
		{Arm("tcp, disconnect hints false"), "TCP, disconnect hints false"},
		{Time(9.96), "10 µs"}, {Time(999.6), "1.0 ms"}, {Time(206_400), "206 ms"}, {Time(999_700), "1.0 s"},
		{AtLeast(5e6), "≥ 5 s"}, {AtLeast(5.09e6), "≥ 5 s"}, {AtLeast(1_299_000), "≥ 1.2 s"}, {AtLeast(999_900), "≥ 990 ms"},
		{Outage(0), "0 ms"}, {Outage(9.97), "10 ms"}, {Outage(99.6), "0.10 s"}, {Outage(12_400), "12 s"},
		{Number(50), "50"}, {Number(12_345), "12345"}, {Percent(.125), "12.5%"},
		{ShortDuration(5000), "5 ms"}, {ShortDuration(999.7), "1 ms"}, {ShortDuration(-12), "-12 µs"},
		{ShortCount(12_540), "12.5k"}, {ShortCount(2e9), "2000M"}, {ShortBandwidth(2e6), "2 MB/s"},
		{Bytes(1000), "1000 B"}, {Bytes(1024), "1 KiB"}, {Bytes(3 << 29), "1.5 GiB"}, {Bandwidth(2e6), "2.00 MB/s"},
		{Size(4096), "4 KiB"}, {Size(1500), "1500 B"},
		{Span("146 ms", " to ", "534 ms"), "146 to 534 ms"}, {Span("900 ms", " to ", "1.2 s"), "900 ms to 1.2 s"},
		{Observed([]float64{180, 200}).Text, "190 ms (n = 2)"}, {Titled(""), ""}, {Titled("état"), "État"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

func TestWordsLabelsStacksButNotPaths(t *testing.T) {
	for text, want := range map[string]string{
		"tls/bbr, quic and quic/fec.": "TLS/BBR, QUIC and QUIC/FEC.",
		"tls/cubic/rto=10ms":          "TLS/CUBIC/rto=10ms",
		"stack=quic/fec":              "stack=quic/fec",
		"quic/summary.json":           "quic/summary.json",
		"results/fec":                 "results/fec",
	} {
		if got := Words(text); got != want {
			t.Errorf("Words(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestNumbersHaveThreeSignificantDigits(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Duration(0), "0 µs"}, {Duration(7.25), "7.25 µs"}, {Duration(12.3), "12.3 µs"},
		{Duration(999.6), "1.00 ms"}, {Duration(231_400), "231 ms"}, {Duration(-1500), "-1.50 ms"},
		{Duration(65e6), "65.0 s"}, {Significant(.01234), "0.0123"}, {Significant(99.96), "100"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
