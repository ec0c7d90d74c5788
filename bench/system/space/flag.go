package space

import (
	"errors"

	"github.com/raftmark/raftmark/loadgen/units"
)

// Flag is the name of the flag that sets Options.MaxData, and FlagHelp is its help text.
const (
	Flag     = "max-data"
	FlagHelp = "space that the load may take on each server, even if that fills it " +
		"(default: half of the free space, and 16 MiB of writes unless the server reports all of its limits)"
)

// Size is the flag's value in bytes. It is 0 if the flag is absent.
type Size int64

// Set implements pflag.Value.
func (s *Size) Set(text string) error {
	size, err := units.ParseSize(text)
	if err == nil && size == 0 {
		return errors.New("want a size above 0, such as 500MiB")
	}
	*s = Size(size)
	return err
}

// String implements pflag.Value.
func (s *Size) String() string {
	if *s == 0 {
		return ""
	}
	return units.Size(*s).String()
}

// Type implements pflag.Value.
func (*Size) Type() string { return "size" }
