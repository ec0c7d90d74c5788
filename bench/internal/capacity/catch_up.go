package capacity

import "sync"

const (
	// An arm catches up if it lacks more than catchUpMin of its own operations, and at most catchUpMax.
	catchUpMin, catchUpMax = 0.005, 0.5
	// catchUpTurns bounds the turns in which an arm catches up. Each one aims at the remaining operations.
	catchUpTurns = 3
)

// catchUp takes further turns, until an arm that has done own operations has also done the missing ones.
//
// A store flushes after a fixed amount of data, and one flush can cost as much as a short run. With equal times, only
// the faster arm might reach that amount, and would then seem to be the slower one. An arm that is far behind is slower
// in any case.
func catchUp(missing, own int64, turn func(operations int64) (done int64, err error)) error {
	if float64(missing) > catchUpMax*float64(own) {
		return nil
	}

	for i := 0; i < catchUpTurns && float64(missing) > catchUpMin*float64(own); i++ {
		done, err := turn(missing)
		if err != nil {
			return err
		}
		missing -= done
	}
	return nil
}

// speeds holds the operations per second of the levels that are taking turns with each other. A slower arm lengthens
// each of its turns by their ratio, so that little remains for catchUp. No other arm is measured near the time of those
// last turns, so they cancel none of the host's noise. It is safe for concurrent use.
type speeds struct{ byLevel sync.Map }

// stretch records the speed of a level, and returns the factor by which its turn must be longer than the fastest's.
func (s *speeds) stretch(l *level, perS float64) float64 {
	s.byLevel.Store(l, perS)
	fastest := perS
	for _, other := range s.byLevel.Range {
		fastest = max(fastest, other.(float64))
	}

	if perS == 0 || fastest > (1+catchUpMax)*perS {
		return 1
	}
	return fastest / perS
}

// forget removes a level whose turns are over.
func (s *speeds) forget(l *level) { s.byLevel.Delete(l) }
