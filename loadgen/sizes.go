package loadgen

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/loadgen/units"
)

// SizeDist names a distribution of value sizes.
type SizeDist string

// The size distributions. The empty SizeDist means the fixed size Workload.PayloadBytes.
const (
	SizesUniform   SizeDist = "uniform"   // uniform from Min to Max
	SizesLognormal SizeDist = "lognormal" // log-normal: mostly small values, with a long tail
	SizesList      SizeDist = "list"      // weighted choice from List
)

// SizesListMax bounds Sizes.List.
const SizesListMax = 64

// Sizes describes the size distribution of written values. Sizes include the ID at the start of each value.
type Sizes struct {
	Dist SizeDist `json:",omitempty"`
	// Min and Max bound SizesUniform and SizesLognormal. Lognormal draws are clamped to them.
	Min int `json:",omitempty"`
	Max int `json:",omitempty"`
	// Median and Sigma parameterize SizesLognormal. Sigma is the standard deviation of the logarithm: with Sigma 1, one
	// value in six exceeds 2.7 times the median.
	Median int     `json:",omitempty"`
	Sigma  float64 `json:",omitempty"`
	// List holds the sizes of SizesList.
	List []WeightedSize `json:",omitempty"`
}

// WeightedSize is a size and its relative frequency.
type WeightedSize struct {
	Bytes  int
	Weight float64
}

// ParseSizes parses a size distribution:
//
//	128B                        fixed
//	64B..4KiB                   uniform
//	lognormal(256B,1.2,64KiB)   median, sigma of the logarithm, maximum
//	128B:90,4KiB:9,64KiB:1      weighted list
//
// For a fixed size, it returns that size and empty Sizes.
func ParseSizes(text string) (fixed int, sizes Sizes, err error) {
	text = strings.TrimSpace(text)
	name, inner, isCall := strings.Cut(text, "(")
	low, high, isRange := strings.Cut(text, "..")
	switch {
	case isCall && strings.EqualFold(name, string(SizesLognormal)):
		sizes, err = parseLognormal(inner)
	case isRange:
		sizes.Dist = SizesUniform
		var errHigh error
		sizes.Min, err = parseSize(low)
		sizes.Max, errHigh = parseSize(high)
		err = errors.Join(err, errHigh)
	case strings.ContainsAny(text, ":,"):
		sizes, err = parseList(text)
	default:
		fixed, err = parseSize(text)
	}
	if err != nil {
		return 0, Sizes{}, fmt.Errorf("sizes %q: %w; want 128B, 64B..4KiB, lognormal(256B,1.2,64KiB) or 128B:9,4KiB:1",
			text, err)
	}

	return fixed, sizes, nil
}

func parseSize(text string) (int, error) {
	size, err := units.ParseSize(text)
	if err == nil && size > PayloadMax {
		return 0, fmt.Errorf("size %q: want at most %d", text, PayloadMax)
	}
	return int(size), err
}

func parseLognormal(inner string) (s Sizes, err error) {
	fields := strings.Split(strings.TrimSuffix(inner, ")"), ",")
	if len(fields) != 3 || !strings.HasSuffix(inner, ")") {
		return s, errors.New("want three values in brackets")
	}
	s = Sizes{Dist: SizesLognormal, Min: IDBytes}
	var faults [3]error
	s.Median, faults[0] = parseSize(fields[0])
	s.Sigma, faults[1] = strconv.ParseFloat(strings.TrimSpace(fields[1]), 64)
	s.Max, faults[2] = parseSize(fields[2])
	return s, errors.Join(faults[:]...)
}

func parseList(text string) (s Sizes, err error) {
	s.Dist = SizesList
	for part := range strings.SplitSeq(text, ",") {
		size, weight, weighted := strings.Cut(part, ":")
		one := WeightedSize{Weight: 1}
		var errWeight error
		one.Bytes, err = parseSize(size)
		if weighted {
			one.Weight, errWeight = strconv.ParseFloat(strings.TrimSpace(weight), 64)
		}
		if err = errors.Join(err, errWeight); err != nil {
			return s, err
		}
		s.List = append(s.List, one)
	}

	return s, nil
}

// String formats the sizes for ParseSizes. It returns "" for a fixed size.
func (s Sizes) String() string {
	size := func(n int) string { return units.Size(n).String() }
	switch s.Dist {
	case SizesUniform:
		return size(s.Min) + ".." + size(s.Max)
	case SizesLognormal:
		return fmt.Sprintf("lognormal(%s,%v,%s)", size(s.Median), s.Sigma, size(s.Max))
	case SizesList:
		parts := make([]string, len(s.List))
		for i, one := range s.List {
			parts[i] = fmt.Sprintf("%s:%v", size(one.Bytes), one.Weight)
		}
		return strings.Join(parts, ",")
	}
	return ""
}

// PayloadMax returns the length of the longest value.
func (w Workload) PayloadMax() int {
	switch w.Sizes.Dist {
	case SizesUniform, SizesLognormal:
		return w.Sizes.Max
	case SizesList:
		most := 0
		for _, one := range w.Sizes.List {
			most = max(most, one.Bytes)
		}
		return most
	}
	return w.PayloadBytes
}

// PayloadMean returns the mean length of a value.
func (w Workload) PayloadMean() int {
	var sum, weight float64
	switch s := w.Sizes; s.Dist {
	case SizesUniform:
		return (s.Min + s.Max) / 2
	case SizesList:
		for _, one := range s.List {
			sum += one.Weight * float64(one.Bytes)
			weight += one.Weight
		}
	case SizesLognormal:
		for z := -6.0; z <= 6; z += 1.0 / 32 {
			density := math.Exp(-z * z / 2)
			sum += density * min(max(float64(s.Median)*math.Exp(s.Sigma*z), float64(s.Min)), float64(s.Max))
			weight += density
		}
	default:
		return w.PayloadBytes
	}

	return int(math.Round(sum / weight))
}

// PayloadText returns the value sizes in the format of ParseSizes.
func (w Workload) PayloadText() string {
	if w.Sizes.Dist != "" {
		return w.Sizes.String()
	}
	return units.Size(w.PayloadBytes).String()
}

func (w Workload) validateSizes() error {
	var errs valid.Errors
	length := func(field string, n int) {
		errs.Field(n >= IDBytes && n <= PayloadMax,
			field, "%d: want %d (the id) to %d", n, IDBytes, PayloadMax)
	}
	s := w.Sizes
	if s.Dist == "" {
		length("PayloadBytes", w.PayloadBytes)
		return errs.Err()
	}

	errs.Field(w.PayloadBytes == 0, "PayloadBytes", "%d with Sizes %s: want one of them", w.PayloadBytes, s)
	switch s.Dist {
	case SizesUniform, SizesLognormal:
		length("Sizes.Min", s.Min)
		length("Sizes.Max", s.Max)
		errs.Field(s.Min <= s.Max, "Sizes.Min", "%d: want at most Max = %d", s.Min, s.Max)
		if s.Dist == SizesLognormal {
			errs.Field(s.Median >= s.Min && s.Median <= s.Max,
				"Sizes.Median", "%d: want Min = %d to Max = %d", s.Median, s.Min, s.Max)
			errs.Field(s.Sigma > 0 && s.Sigma <= 5, "Sizes.Sigma", "%v: want above 0 and at most 5", s.Sigma)
		}

	case SizesList:
		errs.Check(len(s.List) > 0 && len(s.List) <= SizesListMax,
			"Sizes.List: %d given, want 1 to %d", len(s.List), SizesListMax)
		for i, one := range s.List {
			length(fmt.Sprintf("Sizes.List[%d].Bytes", i), one.Bytes)
			errs.Field(one.Weight > 0 && !math.IsInf(one.Weight, 0),
				fmt.Sprintf("Sizes.List[%d].Weight", i), "%v: want above 0", one.Weight)
		}

	default:
		errs.Field(false,
			"Sizes.Dist", "%q: want %q, %q or %q", s.Dist, SizesUniform, SizesLognormal, SizesList)
	}

	return errs.Err()
}

// size returns a random value size. For a fixed size, it does not advance the random number generator.
func (w Workload) size(random *rand.Rand) int {
	s := &w.Sizes
	switch s.Dist {
	case SizesUniform:
		return s.Min + random.IntN(s.Max-s.Min+1)

	case SizesLognormal:
		drawn := float64(s.Median) * math.Exp(s.Sigma*random.NormFloat64())
		return int(min(max(drawn, float64(s.Min)), float64(s.Max)))

	case SizesList:
		sum := 0.0
		for _, one := range s.List {
			sum += one.Weight
		}
		at := random.Float64() * sum
		for _, one := range s.List {
			at -= one.Weight
			if at < 0 {
				return one.Bytes
			}
		}
		return s.List[len(s.List)-1].Bytes
	}

	return w.PayloadBytes
}
