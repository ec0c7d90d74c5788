package systemfile

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Limits on a system file, in addition to those of package textfile.
const (
	nodesDefault, nodesMax = 3, 9
	portsMax               = 16
	listMax                = 32
	connectionsMax         = 16384
)

var (
	systemName = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]{0,39}$`)
	identifier = regexp.MustCompile(`^[a-z][a-z0-9_]{0,39}$`)
)

// declarations validates the file's version, name and size limits, and the names of its ports and variables.
func (c *compiler) declarations() {
	s := &c.spec
	c.check(s.Version == formatVersion, "version", "missing, want %d", formatVersion)
	c.check(systemName.MatchString(s.Name), "name", "%.60q, want 1 to 40 lower-case letters, digits, - or _", s.Name)
	if s.Nodes != nil {
		c.between("nodes", *s.Nodes, 1, nodesMax)
	}
	if s.Connections != nil {
		c.between("connections", *s.Connections, 1, connectionsMax)
	}
	c.checkDisclosure()
	for _, name := range s.Copy {
		c.check(name != "" && !filepath.IsAbs(name) && !strings.Contains(name, "{{"), "copy",
			"%.60q, want a path relative to this file, without placeholders", name)
	}
	if s.Ports == nil {
		s.Ports = []string{"client"}
	}

	c.check(len(s.Ports) >= 1 && len(s.Ports) <= portsMax, "ports", "%d names, want 1 to %d", len(s.Ports), portsMax)
	for field, n := range map[string]int{
		"vars":        len(s.Vars),
		"files":       len(s.Files),
		"hints":       len(s.Hints),
		"init":        len(s.Init),
		"sidecars":    len(s.Sidecars),
		"form":        len(s.Form),
		"env":         len(s.Env),
		"after_start": len(s.AfterStart),
		"maintenance": len(s.Maintenance),
	} {
		c.check(n <= listMax, field, "%d entries, want at most %d", n, listMax)
	}

	if len(c.errs) > 0 {
		return
	}

	taken := reservedNames()
	declare := func(field, name string) bool {
		defer func() { taken = append(taken, name) }()
		return c.check(identifier.MatchString(name), field, "%.60q, want lower-case letters, digits and _", name) &&
			c.check(!slices.Contains(taken, name), field, "the name %q is already in use", name)
	}

	for _, name := range s.Ports {
		declare("ports", name)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Vars)) {
		if v := s.Vars[name]; declare("vars", name) && v.oneOf != nil {
			c.check(slices.Contains(v.oneOf, v.value), "vars."+name, "default %.60q, want one of %.200q", v.value, v.oneOf)
		}
	}

	capture := func(field string, values map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if !slices.Contains(c.captures, name) && declare(field+".capture", name) {
				c.captures = append(c.captures, name)
			}
		}
	}

	lists := map[string][]stepSpec{"after_start": s.AfterStart, "form": s.Form}
	for _, name := range slices.Sorted(maps.Keys(s.Maintenance)) {
		if c.check(identifier.MatchString(name), "maintenance", "%.60q, want lower-case letters, digits and _", name) {
			lists["maintenance."+name] = s.Maintenance[name]
		}
	}

	for _, list := range slices.Sorted(maps.Keys(lists)) {
		for i, st := range lists[list] {
			capture(fmt.Sprintf("%s[%d]", list, i), st.Capture)
		}
	}

	if s.Login != nil {
		capture("login", s.Login.Capture)
	}
}
