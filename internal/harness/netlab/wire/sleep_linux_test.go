package wire

import (
	"testing"
	"time"
)

func TestASleeperLearnsHowLateItWakesUp(t *testing.T) {
	s := &sleeper{}
	for i := range 1000 { // 30 to 50 µs
		s.learn(30*time.Microsecond + time.Duration(i%21)*time.Microsecond)
	}
	if s.usual < 38*time.Microsecond || s.usual > 42*time.Microsecond {
		t.Errorf("usually: got %v, want about 40 µs", s.usual)
	}
	if s.least < 30*time.Microsecond || s.least > 32*time.Microsecond {
		t.Errorf("at least: got %v, want 30 µs and a little", s.least)
	}
	if s.learn(time.Microsecond); s.least != time.Microsecond {
		t.Errorf("after 1 µs: got at least %v", s.least)
	}
	for range 10_000 { // somebody else's turn
		s.learn(time.Second)
	}
	if s.usual != usualMax || s.least != usualMax {
		t.Errorf("got %v and %v, want at most %v", s.usual, s.least, usualMax)
	}
}
