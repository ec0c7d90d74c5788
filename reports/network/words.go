package network

import (
	"fmt"

	"github.com/raftmark/raftmark/reports/format"
)

func percent(share float64) string { return fmt.Sprintf("%.3g%%", 100*share) }

func milliseconds(us float64) string { return fmt.Sprintf("%.3g ms", us/1000) }

// words returns the display name of the network, such as "10 ms, 1% loss".
func (c *cell) words() string {
	text := milliseconds(c.rttUs) + ", " + percent(c.loss) + " loss"
	if c.bandwidth > 0 {
		text += fmt.Sprintf(", %g MB/s", c.bandwidth/1e6)
	}
	return text
}

// called returns the table label of a network. It includes the load, or a payload size that differs from the main one.
func (s *Study) called(c *cell) string {
	if c.load != "" {
		return c.words() + ", " + c.load
	}
	if c.payload == s.payload {
		return c.words()
	}
	return c.words() + ", " + format.Size(int(c.payload))
}
