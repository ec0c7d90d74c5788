package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// The events come from the real go command, so a change of their format fails this test.
func TestReportShowsEveryKindOfFailure(t *testing.T) {
	files := fstest.MapFS{"go.mod": {Data: []byte("module sample\n")}}
	for name, body := range map[string]string{
		"passes": `t.Log("hidden"); t.Run("a", func(t *testing.T) { t.Log("hidden"); t.Skip("no disk") })`,
		"fails":  `t.Run("a", func(t *testing.T) { t.Error("wrong sum") })`,
		"panics": `go panic("in a goroutine"); select {}`,
		"broken": `missing()`,
	} {
		source := "package p\nimport \"testing\"\nfunc TestIt(t *testing.T) { " + body + " }"
		files[name+"/p_test.go"] = &fstest.MapFile{Data: []byte(source)}
	}

	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}

	for pattern, want := range map[string][]string{
		"./passes": {"ok  \tsample/passes", " s  sample/passes TestIt", "PASS in", "failed 0, skipped 1 (1: no disk)\n"},
		"./...": {
			"panic: in a goroutine", "undefined: missing", "failed: sample/fails TestIt\n    p_test.go:3: wrong sum\n",
			"failed: sample/panics", "failed: sample/broken\n", "FAIL in", "packages 4, tests passed 1, failed 3,",
		},
	} {
		var out strings.Builder
		err := run([]string{"go", "test", "-json", "-vet=off", pattern}, 20, &out)
		if (err == nil) != (pattern == "./passes") || strings.Contains(out.String(), "hidden") {
			t.Errorf("%s: got the error %v and the output\n%s", pattern, err, &out)
		}
		for _, text := range want {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%s: want %q in\n%s", pattern, text, &out)
			}
		}
	}
}
