package quantity

import "testing"

func TestBytesParsesSizes(t *testing.T) {
	for text, want := range map[string]int64{
		"0":                0,
		"128":              128,
		" 128B ":           128,
		"1_000":            1000,
		"1_000_000B":       1e6,
		"64KB":             64_000,
		"64kB":             64_000,
		"64KiB":            64 << 10,
		"1.5KiB":           1536,
		"2 MiB":            2 << 20,
		"3MB":              3e6,
		"1GiB":             1 << 30,
		"2GB":              2e9,
		"1e3":              1000,
		"-5B":              -5,
		"9007199254740993": 1<<53 + 1,
		"8589934591GiB":    8589934591 << 30,
	} {
		if got, ok := Bytes(text); !ok || got != want {
			t.Errorf("Bytes(%q) = %d, %v, want %d, true", text, got, ok, want)
		}
	}

	for _, text := range []string{
		"", "B", "1.5B", "1,000", "1_", "_1", "1__0", "64kb", "64K", "64 KB/s", "NaN", "1e300", "8589934592GiB", "many", "٣",
	} {
		if got, ok := Bytes(text); ok {
			t.Errorf("%q: got %d, want it rejected", text, got)
		}
	}
}

func TestPerSecondParsesRates(t *testing.T) {
	for text, want := range map[string]float64{
		"5000":       5000,
		"5_000/s":    5000,
		"5k/s":       5000,
		"5K":         5000,
		"0.5M/s":     5e5,
		"300/m":      5,
		" 1e3 / s ":  1000,
		"0/s":        0,
		"300/min":    5,
		"300/MIN":    5,
		"6k/minute":  100,
		"7200/h":     2,
		"5/sec":      5,
		"5k ops/s":   5000,
		"60 req/min": 1,
		"5K RPS":     5000,
	} {
		if got, ok := PerSecond(text); !ok || got != want {
			t.Errorf("PerSecond(%q) = %v, %v, want %v, true", text, got, ok, want)
		}
	}

	for _, text := range []string{
		"", "/s", "k/s", "5000/", "5000/d", "5 rps/min", "ops/s", "5000/s/s", "5kk/s", "+Inf", "NaN", "max",
	} {
		if got, ok := PerSecond(text); ok {
			t.Errorf("%q: got %v, want it rejected", text, got)
		}
	}
}

func TestBytesPerSecondParsesBandwidths(t *testing.T) {
	for text, want := range map[string]float64{
		"100MB/s": 1e8, "100MB": 1e8, "1_000KiB/s": 1000 << 10, "2.5e6": 2.5e6, "100MBps": 1e8,
		"1Gbit/s": 125e6, "2.5 Gbps": 312.5e6, "100Mbps": 12.5e6, "100 Mb/s": 12.5e6, "100mbit": 12.5e6,
		"512kbps": 64e3, "8 MBit/s": 1e6, "9600bps": 1200, "16 Mbits/sec": 2e6,
	} {
		if got, ok := BytesPerSecond(text); !ok || got != want {
			t.Errorf("BytesPerSecond(%q) = %v, %v, want %v, true", text, got, ok, want)
		}
	}
	for _, text := range []string{"100mb/s", "100mbps", "1gb", "1Gbps/s", "Gbit/s", "1Gib/s"} {
		if got, ok := BytesPerSecond(text); ok {
			t.Errorf("%s: got %v, want it rejected as ambiguous or incomplete", text, got)
		}
	}
}

func TestWholeParsesOnlyIntegers(t *testing.T) {
	if got, ok := Whole("1_000"); !ok || got != 1000 {
		t.Errorf("Whole(\"1_000\") = %d, %v, want 1000, true", got, ok)
	}
	if got, ok := Whole("1.5"); ok {
		t.Errorf("1.5: got %d, want it rejected", got)
	}
}

func TestRateWithADotBetweenThousandsIsRefused(t *testing.T) {
	for text, want := range map[string]bool{"10.000/s": false, "10.000": false, "10.5/s": true, "0.000": true} {
		if _, ok := PerSecond(text); ok != want {
			t.Errorf("%s: got ok = %t, want %t", text, ok, want)
		}
	}
}
