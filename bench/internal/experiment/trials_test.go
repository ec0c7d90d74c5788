package experiment

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// pauseFlag is a cluster that only knows whether it is paused.
type pauseFlag struct{ paused bool }

func (c *pauseFlag) Pause()                  { c.paused = true }
func (c *pauseFlag) Resume()                 { c.paused = false }
func (c *pauseFlag) PauseMax() time.Duration { return time.Hour }

// takeTrialsOfThree runs the trials of three arms, and verifies that only the cluster of each trial is running.
func takeTrialsOfThree(t *testing.T, kinds []string, run func(arm, trial int) (bool, error)) (failed int, err error) {
	synctest.Test(t, func(t *testing.T) {
		var clusters [3]pauseFlag
		var loads []Load
		for arm := range clusters {
			trials := &Trials{Kinds: kinds, Run: func(trial int) (bool, error) {
				for other, c := range clusters {
					if c.paused == (other == arm) {
						t.Errorf("got the clusters %v in a trial of arm %d, want all others paused", clusters, arm)
					}
				}
				return run(arm, trial)
			}}
			loads = append(loads, Load{Cluster: &clusters[arm], trials: trials})
		}

		failed, err = takeTrialTurns(rand.New(rand.NewPCG(1, 2)), loads)
		if clusters != [3]pauseFlag{} {
			t.Errorf("got the clusters %v after the trials, want none paused", clusters)
		}
	})
	return failed, err
}

func TestTrialsTakeTurnsInAnOrderThatIsBalancedForEachKind(t *testing.T) {
	kinds := slices.Repeat([]string{"kill", "pause"}, 6)
	type place struct {
		kind          string
		arm, position int
	}

	counts := map[place]int{}
	turn := 0
	_, err := takeTrialsOfThree(t, kinds, func(arm, trial int) (bool, error) {
		if trial != turn/3 {
			t.Errorf("got trial %d in turn %d, want each trial of all arms before the next", trial, turn)
		}
		counts[place{kinds[trial], arm, turn % 3}]++
		turn++
		return true, nil
	})

	if err != nil || turn != 36 {
		t.Errorf("got %d turns and the error %v, want 36 turns", turn, err)
	}
	for p, n := range counts {
		if n != 2 {
			t.Errorf("got %+v %d times, want twice", p, n)
		}
	}
}

func TestArmThatSkipsItsTrialsStopsNoOtherUnlessItFails(t *testing.T) {
	kinds := []string{"kill", "kill", "kill"}
	var counts [3]int
	_, err := takeTrialsOfThree(t, kinds, func(arm, _ int) (bool, error) {
		counts[arm]++
		return arm != 1, nil
	})
	if err != nil || counts != [3]int{3, 1, 3} {
		t.Errorf("got %v trials and the error %v, want 3, 1 and 3", counts, err)
	}

	crash := errors.New("crash")
	failed, err := takeTrialsOfThree(t, kinds, func(arm, trial int) (bool, error) {
		if trial > 0 {
			t.Errorf("arm %d continued after the error", arm)
		}
		return true, map[int]error{2: crash}[arm]
	})
	if failed != 2 || !errors.Is(err, crash) {
		t.Errorf("got the error %v of arm %d, want that of arm 2", err, failed)
	}
}
