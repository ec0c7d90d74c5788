package quantity

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// exactMax is the bound up to which a float64 represents every integer exactly.
const exactMax = 1 << 53

// Number parses a finite number.
func Number(text string) (n float64, ok bool) {
	n, err := strconv.ParseFloat(plain(text), 64)
	return n, err == nil && !math.IsNaN(n) && !math.IsInf(n, 0)
}

// Share parses a fraction, written as a number or as a percentage: 0.01 or 1%.
func Share(text string) (share float64, ok bool) {
	number, percent := strings.CutSuffix(strings.TrimSpace(text), "%")
	if share, ok = Number(number); !ok || !percent {
		return share, ok
	}
	// Shift the decimal exponent. Dividing by 100 would round twice, so that 0.07% would differ from 0.0007.
	return Number(strconv.FormatFloat(share, 'f', -1, 64) + "e-2")
}

// Whole parses an integer.
func Whole(text string) (n int64, ok bool) { return whole(text, 1) }

// Bytes parses a whole number of bytes, with an optional unit.
func Bytes(text string) (n int64, ok bool) {
	number, unit := cutUnit(text)
	return whole(number, unit)
}

// FormatBytes formats a number of bytes in the largest unit that divides it: "4 KiB", "1500 B".
func FormatBytes(n int) string {
	switch {
	case n >= 1<<20 && n%(1<<20) == 0:
		return strconv.Itoa(n>>20) + " MiB"
	case n >= 1<<10 && n%(1<<10) == 0:
		return strconv.Itoa(n>>10) + " KiB"
	}
	return strconv.Itoa(n) + " B"
}

// bits matches a number of bits. It refuses mb and gb, which people write for bytes too.
var bits = regexp.MustCompile(`^(.*?)(?:(?i:([kmgt]?)bits?)|([kKMGT]?)b)\s*$`)

// BytesPerSecond parses a bandwidth, which is a number of bytes or bits, with or without a period such as /s.
func BytesPerSecond(text string) (perS float64, ok bool) {
	if amount, found := strings.CutSuffix(strings.TrimSpace(text), "ps"); found {
		text = amount + "/s"
	}

	amount, seconds, known := cutPeriod(text)
	number, bytes := cutUnit(amount)
	unit := float64(bytes)
	if match := bits.FindStringSubmatch(amount); match != nil {
		number = match[1]
		prefix := slices.Index([]string{"", "k", "m", "g", "t"}, strings.ToLower(match[2]+match[3]))
		unit = math.Pow10(3*prefix) / 8
	}

	perS, ok = Number(number)
	return perS * unit / seconds, ok && known
}

// cutUnit removes the unit from text, and returns the number and the unit's size in bytes.
func cutUnit(text string) (number string, bytes int64) {
	text = strings.TrimSpace(text)
	for _, u := range []struct {
		name  string
		bytes int64
	}{
		{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"kB", 1e3}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"B", 1},
	} {
		if number, found := strings.CutSuffix(text, u.name); found {
			return number, u.bytes
		}
	}
	return text, 1
}

// cutPeriod removes a period such as /s or /min from text, and returns its length. ok is false for an unknown period.
func cutPeriod(text string) (amount string, seconds float64, ok bool) {
	amount, per, divided := strings.Cut(text, "/")
	switch strings.ToLower(strings.TrimSpace(per)) {
	case "s", "sec", "second":
		return amount, 1, true
	case "m", "min", "minute":
		return amount, time.Minute.Seconds(), true
	case "h", "hr", "hour":
		return amount, time.Hour.Seconds(), true
	}
	return amount, 1, !divided
}

// operations matches the optional word after the number of a rate, as in "5k ops/s" or "5000 rps".
var operations = regexp.MustCompile(`(?i)\s*(ops?|reqs?|([rq]ps))?\s*$`)

// PerSecond parses a rate.
func PerSecond(text string) (perS float64, ok bool) {
	number, seconds, ok := cutPeriod(text)
	word := operations.FindStringSubmatch(number)
	if !ok || (word[2] != "" && number != text) { // rps and qps include their period
		return 0, false
	}
	number = strings.TrimSuffix(number, word[0])

	factor := 1.0
	switch {
	case strings.HasSuffix(number, "k"), strings.HasSuffix(number, "K"):
		factor = 1e3
	case strings.HasSuffix(number, "M"):
		factor = 1e6
	}

	if factor > 1 {
		number = number[:len(number)-1]
	}

	perS, ok = Number(number)
	return perS * factor / seconds, ok && !DottedThousands(number)
}

var dottedThousands = regexp.MustCompile(`^[1-9]\d{0,2}\.000$`)

// DottedThousands reports whether text is a number such as 10.000, which means ten thousand in many languages.
func DottedThousands(text string) bool { return dottedThousands.MatchString(strings.TrimSpace(text)) }

// whole parses a number and multiplies it by unit. ok is false unless the product is an integer.
func whole(text string, unit int64) (n int64, ok bool) {
	if n, err := strconv.ParseInt(plain(text), 10, 64); err == nil { // avoids float64 rounding of large integers
		return n * unit, n <= math.MaxInt64/unit && n >= math.MinInt64/unit
	}
	value, ok := Number(text)
	value *= float64(unit)
	return int64(value), ok && value == math.Trunc(value) && math.Abs(value) <= exactMax
}

// plain removes surrounding white space, and underscores between digits. Any other underscore stays, so that parsing
// fails.
func plain(text string) string {
	text = strings.TrimSpace(text)
	digit := func(i int) bool { return i >= 0 && i < len(text) && '0' <= text[i] && text[i] <= '9' }
	var b strings.Builder
	for i := range len(text) {
		if text[i] != '_' || !digit(i-1) || !digit(i+1) {
			b.WriteByte(text[i])
		}
	}
	return b.String()
}
