package server

import "testing"

func TestLinkFaultProbabilityAcceptsPercentage(t *testing.T) {
	c, err := ParseConfig([]byte("link_faults: [{direction: out, action: drop, probability: 1%}]"))
	if err != nil || len(c.LinkFaults) != 1 || c.LinkFaults[0].Probability != 0.01 {
		t.Errorf("got %+v, %v; want the probability 0.01", c.LinkFaults, err)
	}
}
