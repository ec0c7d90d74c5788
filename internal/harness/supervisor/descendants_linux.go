package supervisor

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
)

// process is an entry of /proc.
type process struct {
	pid, parent, threads int
	state                byte // of the main thread, as in ps: T is stopped, Z has exited
}

// descendants returns all descendants of this process that have not exited.
func descendants() ([]process, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, err
	}
	children := map[int][]process{}
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			if p, ok := readProcess(pid); ok {
				children[p.parent] = append(children[p.parent], p)
			}
		}
	}
	var found []process
	for next := children[os.Getpid()]; len(next) > 0; next = next[1:] {
		if p := next[0]; p.state != 'Z' || p.threads > 1 { // the last thread closes the files and sockets
			found = append(found, p)
		}
		next = append(next, children[next[0].pid]...)
	}
	return found, nil
}

// readProcess parses /proc/PID/stat. ok is false if the process no longer exists.
func readProcess(pid int) (p process, ok bool) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	end := bytes.LastIndexByte(text, ')') // ends the command name, which may contain any character
	if err != nil || end < 0 || end+2 >= len(text) {
		return p, false
	}
	p.pid = pid
	const threadsField = 17 // counted from the state
	fields := bytes.Fields(text[end+2:])
	if len(fields) <= threadsField {
		return p, false
	}
	p.state = fields[0][0]
	if p.parent, err = strconv.Atoi(string(fields[1])); err == nil {
		p.threads, err = strconv.Atoi(string(fields[threadsField]))
	}
	return p, err == nil
}
