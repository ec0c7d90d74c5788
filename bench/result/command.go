package result

import (
	"slices"
	"strings"
)

// CommandWithoutOutput removes the output directory and the remote access flags (such as --ssh) from a command line.
// They are not part of the experiment, and would not work on another host.
func CommandWithoutOutput(command []string) []string {
	var kept []string
	for i := 0; i < len(command); i++ {
		arg := command[i]
		name, _, joined := strings.Cut(arg, "=")
		switch {
		case arg == "--":
			return append(kept, command[i:]...)
		case slices.Contains([]string{"-o", "--output", "--ssh", "--kubectl", "--host-program"}, name):
			if !joined {
				i++ // skip the flag's value
			}
		case strings.HasPrefix(arg, "-o"): // -oDIR
		default:
			kept = append(kept, arg)
		}
	}

	return kept
}
