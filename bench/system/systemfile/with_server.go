package systemfile

import "fmt"

// WithServer returns a copy of the file that runs a different server executable, whose absolute path is given by build.
// That executable replaces the program of the "start" key in every command.
func (f *File) WithServer(vars map[string]string, build string) (*File, error) {
	all, err := f.resolve(vars)
	if err != nil {
		return nil, err
	}
	if len(f.processes) == 0 {
		return nil, fmt.Errorf("%s: start: missing, so the file works only with --targets", f.source)
	}

	words, _ := f.processes[0].words(f.sample(all)) // argument errors are reported when a node starts
	if len(words) == 0 {
		return nil, fmt.Errorf("%s: start: names no program", f.source)
	}

	other := *f
	other.server = words[0].Text
	other.build = build
	return &other, nil
}

// executable returns what runs in place of a program that the file names.
func (f *File) executable(program string) string {
	if f.build != "" && program == f.server {
		return f.build
	}
	return program
}
