package bench

import (
	"os"
	"strings"
	"testing"
)

func TestManifestCommandOmitsProgramDirectory(t *testing.T) {
	o, err := Options{}.WithDefaults()
	if err != nil {
		t.Fatal(err)
	}
	if program := o.Command[0]; program == "" || strings.ContainsRune(program, os.PathSeparator) ||
		len(o.Command) != len(os.Args) {
		t.Errorf("got the manifest command %q for the arguments %q, want the same arguments without the program's directory",
			o.Command, os.Args)
	}
}
