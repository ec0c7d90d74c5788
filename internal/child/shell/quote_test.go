package shell

import (
	"os/exec"
	"strings"
	"testing"
)

// The shell must parse the quoted text back into the original words, even if they contain special characters.
func TestQuote(t *testing.T) {
	words := []string{"plain-1.example:7000", "", "two words", "it's", `a "b" $HOME`, "x;echo y", "*", "a\nb"}
	out, err := exec.Command("sh", "-c", "printf '%s|' "+Quote(words...)).Output()
	if want := strings.Join(words, "|") + "|"; err != nil || string(out) != want {
		t.Errorf("got %q, %v, want %q", out, err, want)
	}
	if got := Quote("vm1", "/mnt/nvme"); got != "vm1 /mnt/nvme" {
		t.Errorf("got %s, want plain words to stay unquoted", got)
	}
}
