package loadcommand

import (
	"path/filepath"
	"strings"
)

// Label names the presets and files of --workload for a summary, without their directories. It returns "" without that
// flag.
func (f *WorkloadFlags) Label() string {
	var labels []string
	for _, name := range f.Names {
		if name != "" {
			labels = append(labels, filepath.Base(name))
		}
	}
	return strings.Join(labels, " + ")
}
