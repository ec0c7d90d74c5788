package child

import (
	"os/exec"
	"strconv"
	"strings"
	"testing"
)

func TestNicenessIsThatOfAChild(t *testing.T) {
	out, err := exec.Command("sh", "-c", "nice 2>/dev/null || ps -o nice= -p $$").Output() // only GNU nice prints it
	if err != nil {
		t.Fatal(err)
	}

	want, err := strconv.Atoi(strings.TrimSpace(string(out)))
	if got := Niceness(); err != nil || got == nil || *got != want {
		t.Errorf("got %v, want the child's %q", got, out)
	}
}
