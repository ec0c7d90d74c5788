package child

import (
	"os/exec"
	"syscall"
	"testing"
)

// A child's niceness is relative to the parent's, because the parent may have been started with nice(1). Only root can
// raise the priority of a process above the inherited one.
func TestLowerPriorityIsRelativeToParent(t *testing.T) {
	for _, c := range []struct{ parentNiceness, niceness, want int }{
		{0, 10, 10}, {-5, 10, 5}, {5, 10, 15}, {15, 10, 19}, {19, 10, 19},
	} {
		if got := nicer(c.parentNiceness, c.niceness); got != c.want || got < c.parentNiceness {
			t.Errorf("increment %d on niceness %d: got %d, want %d", c.niceness, c.parentNiceness, got, c.want)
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
	for _, step := range []int{3, 0} { // 0 leaves the priority unchanged
		if err := LowerPriority(child.Process.Pid, step); err != nil {
			t.Fatal(err)
		}
		if got, err := niceValue(child.Process.Pid); err != nil || got != nicer(parentNiceness, 3) {
			t.Errorf("after LowerPriority by %d: got niceness %d and error %v, want niceness %d", step, got, err,
				nicer(parentNiceness, 3))
		}
	}
}
