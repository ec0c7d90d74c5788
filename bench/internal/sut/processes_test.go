package sut

import (
	"testing"

	"github.com/raftmark/raftmark/bench/host/usage"
)

func TestMemoryOmitsMappedFilesOnlyIfProgramsAreCompared(t *testing.T) {
	for named, want := range map[bool]float64{false: 100, true: 70} {
		p := &processes{namedProgram: named}
		if got := p.charged(usage.Node{PeakMemoryBytes: 100, MappedBytes: 30}); got.PeakMemoryBytes != want {
			t.Errorf("named program = %v: got a peak of %v bytes, want %v", named, got.PeakMemoryBytes, want)
		}
	}
}
