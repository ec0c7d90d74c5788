package child

import (
	"os/exec"
	"syscall"
	"testing"
)

// LowerPriority adds an increment to the parent's niceness, because the parent may have been started with nice(1). An
// absolute value could be below the inherited niceness, and only root may set such a value.
func TestLowerPriorityIsRelativeToParent(t *testing.T) {
	for _, c := range []struct{ parentNiceness, increment, want int }{
		{0, 10, 10}, {-5, 10, 5}, {5, 10, 15}, {15, 10, 19}, {19, 10, 19},
	} {
		if got := nicer(c.parentNiceness, c.increment); got != c.want || got < c.parentNiceness {
			t.Errorf("increment %d, parent niceness %d: got child niceness %d, want %d", c.increment, c.parentNiceness, got,
				c.want)
		}
	}

	parentNiceness, err := niceValue(0)
	if err != nil {
		t.Fatal(err)
	}

	child := exec.Command("cat")
	child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := child.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = input.Close(), child.Wait() }()

	for _, delta := range []int{3, 0} { // 0 leaves the priority unchanged
		if err := LowerPriority(child.Process.Pid, delta); err != nil {
			t.Fatal(err)
		}
		if got, err := niceValue(child.Process.Pid); err != nil || got != nicer(parentNiceness, 3) {
			t.Errorf("after LowerPriority by %d: got niceness %d and error %v, want niceness %d", delta, got, err,
				nicer(parentNiceness, 3))
		}
	}
}
