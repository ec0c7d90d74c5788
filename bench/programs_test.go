package bench

import (
	"testing"
)

func TestProgramsAreAskedForTheirBuild(t *testing.T) {
	t.Parallel()
	program := executable(t)

	builds := buildsOf(map[string]string{program: "", "false": ""})
	if len(builds) != 1 || builds[program].Version == "" {
		t.Errorf("got %+v, want only the build of %s", builds, program)
	}
}
