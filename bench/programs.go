package bench

import (
	"fmt"
	"maps"

	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/program"
)

// programsOf returns the SHA-256 of each executable that an arm sets as its program, or nil if no arm sets one.
func programsOf(s Scenario) (sums map[string]string, err error) {
	for _, arm := range armsOf(s) {
		name := arm.Scenario.Program
		if name == "" || sums[name] != "" {
			continue
		}
		if sums == nil {
			sums = map[string]string{}
		}
		if sums[name], err = sumOfProgram(name); err != nil {
			return nil, fmt.Errorf("program %s: %w", name, err)
		}
	}
	return sums, nil
}

func sumOfProgram(name string) (string, error) {
	image, err := program.LookPath(name)
	if err != nil {
		return "", err
	}
	return checksum.File(image)
}

// checkPrograms returns an error if an executable of the scenario has changed since the earlier rounds.
func (e *earlier) checkPrograms(s Scenario) error {
	sums, err := programsOf(s)
	if err == nil && !maps.Equal(sums, e.Manifest.Programs) {
		err = fmt.Errorf("the build differs: the SHA-256 of the programs are %v, and were %v", sums, e.Manifest.Programs)
	}
	return err
}
