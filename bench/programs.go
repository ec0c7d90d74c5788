package bench

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"time"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/version"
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

// buildsOf asks each program for its build. The file's own stamp is not enough: a build from an archive has none, and
// neither has a wrapper script. A program that does not answer is identified only by its checksum.
func buildsOf(programs map[string]string) map[string]result.Build {
	const answerWithin = 10 * time.Second

	builds := map[string]result.Build{}
	for name := range programs {
		ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
		cmd := program.Pin(exec.CommandContext(ctx, name, "version"))
		cmd.WaitDelay = time.Second
		output, _ := cmd.Output() // a broken program fails the first run, with its log
		cancel()

		if b, ok := version.Parse(string(output)); ok {
			builds[name] = result.Build{Version: b.Version, Commit: b.Commit, Dirty: b.Dirty}
		}
	}
	return builds
}

// checkPrograms returns an error if an executable of the scenario has changed since the earlier rounds.
func (e *earlier) checkPrograms(s Scenario) error {
	sums, err := programsOf(s)
	if err == nil && !maps.Equal(sums, e.Manifest.Programs) {
		err = fmt.Errorf("the build differs: the SHA-256 of the programs are %v, and were %v", sums, e.Manifest.Programs)
	}
	return err
}
