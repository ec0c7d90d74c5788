package quantity

import (
	"errors"
	"strconv"
)

// ShareFlag is a flag value that accepts a fraction or a percentage: 0.01 or 1%.
type ShareFlag float64

// Set implements flag.Value.
func (f *ShareFlag) Set(text string) error {
	share, ok := Share(text)
	if !ok {
		return errors.New("want a number such as 0.01, or a percentage such as 1%")
	}
	*f = ShareFlag(share)
	return nil
}

// String implements flag.Value.
func (f *ShareFlag) String() string { return strconv.FormatFloat(float64(*f), 'g', -1, 64) }

// Type implements pflag.Value.
func (*ShareFlag) Type() string { return "share" }
