package result

import (
	"slices"
	"strings"
)

// CommandWithoutOutput drops the folder of the result from the command line that made it, and the commands and
// files by which one machine reaches hosts.
// They are no part of the experiment, mean nothing on another machine, and would be in the
// way of whoever repeats the command.
func CommandWithoutOutput(command []string) []string {
	var kept []string
	for i := 0; i < len(command); i++ {
		arg := command[i]
		name, _, joined := strings.Cut(arg, "=")
		switch {
		case arg == "--":
			return append(kept, command[i:]...)
		case slices.Contains([]string{"-o", "--output", "--out", "--ssh", "--kubectl", "--host-program"}, name):
			if !joined {
				i++ // what it is set to is the next word
			}
		case strings.HasPrefix(arg, "-o"): // -oDIR
		default:
			kept = append(kept, arg)
		}
	}
	return kept
}
