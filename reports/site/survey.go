package site

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/redact"
)

// survey finds the hosts, logins and home directories in a result, and the words with which they could be confused.
type survey struct {
	names     *redact.Names
	manifest  result.Manifest
	texts     map[string]bool // may have names
	words     map[string]bool // keys and enumerated values
	variables map[string]bool // values of variables, which comparisons repeat as if they were enumerated
}

// surveyResult reads the given files of the result in dir.
func surveyResult(dir string, files []string) (*survey, error) {
	s := &survey{
		names:     redact.NewNames(),
		texts:     map[string]bool{},
		words:     map[string]bool{},
		variables: map[string]bool{},
	}

	var err error
	if s.manifest, err = readManifest(dir); err != nil {
		return nil, err
	}
	for _, name := range files {
		if err := s.read(dir, name); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}

	s.addWords()
	s.addDeclaredNames()
	addLocalNames(s.names)
	for _, text := range slices.Sorted(maps.Keys(s.texts)) {
		s.names.Learn(text)
	}
	return s, nil
}

var (
	identifier = regexp.MustCompile(`^[\w-]+$`)
	yamlKey    = regexp.MustCompile(`(?m)^[ -]*([\w-]+):(?: |$)`)
)

// read collects the texts and words of a file.
func (s *survey) read(dir, name string) error {
	format := formatOf(name)
	if !slices.Contains([]fileFormat{jsonFormat, yamlFormat, notesFormat, profileFormat}, format) {
		return nil
	}
	data, err := readUnpacked(filepath.Join(dir, name))
	if err != nil {
		return err
	}

	switch format {
	case yamlFormat:
		s.texts[string(data)] = true
		for _, m := range yamlKey.FindAllSubmatch(data, -1) {
			s.words[string(m[1])] = true
		}
	case notesFormat:
		for _, field := range strings.FieldsFunc(string(data), func(c rune) bool { return c == ',' || c == '\n' }) {
			s.add(field, false)
		}
	case profileFormat:
		_, err = rewriteProfile(data, func(path string) string {
			s.texts[path] = true
			return path
		})
	default:
		err = s.readJSON(data)
	}
	return err
}

func (s *survey) readJSON(data []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	for {
		var value any
		if err := decoder.Decode(&value); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		s.walk(value, nil)
	}
}

// freeKeys are the JSON keys below which the user or the environment chooses the values.
var freeKeys = []string{
	"address", "axes", "command", "description", "endpoint", "labels", "name", "note", "program", "values", "vars",
	"workload",
}

// walk collects the strings of a JSON value, which is at the given path of keys.
func (s *survey) walk(value any, path []string) {
	switch value := value.(type) {
	case map[string]any:
		for key, child := range value {
			s.add(key, slices.Contains(path, "labels") || slices.Contains(path, "programs"))
			s.walk(child, append(path, key))
		}
	case []any:
		for _, child := range value {
			s.walk(child, path)
		}
	case string:
		s.add(value, slices.ContainsFunc(path, func(key string) bool { return slices.Contains(freeKeys, key) }))
		if slices.Contains(path, "vars") {
			s.variables[value] = true
		}
	}
}

func (s *survey) add(text string, free bool) {
	if !free && (s.words[text] || identifier.MatchString(text)) {
		s.words[text] = true
	} else {
		s.texts[text] = true
	}
}

// addWords declares the words that must survive: those of the format, of the findings and of the measured systems.
func (s *survey) addWords() {
	for word := range s.words {
		if !s.variables[word] {
			s.names.AddWords(word)
		}
	}
	for _, kind := range finding.Catalog() {
		s.names.AddWords(kind.Message)
	}

	s.names.AddWords(s.manifest.Environment.Kernel)
	for i := range s.manifest.Hosts {
		s.names.AddWords(s.manifest.Hosts[i].Environment.Kernel)
	}
	for _, system := range s.manifest.Systems {
		s.names.AddWords(system.Name + " " + system.Version)
	}
	for _, server := range s.manifest.Service {
		s.names.AddWords(server.Program)
	}
}

// addDeclaredNames adds the hosts, logins and commands that the manifest lists.
func (s *survey) addDeclaredNames() {
	for _, list := range hostLists(&s.manifest) {
		for host := range strings.SplitSeq(*list, ",") {
			s.addHost(host)
		}
	}
	for _, login := range flagValues(&s.manifest, loginFlags) {
		s.names.AddLogin(login.text())
	}
	for _, command := range flagValues(&s.manifest, commandFlags) {
		s.names.AddCommand(command.text())
	}
}

// hostLists returns the fields of a manifest that only have hosts or addresses. The hosts of the nodes come first.
func hostLists(m *result.Manifest) (lists []*string) {
	for i := range m.Hosts {
		lists = append(lists, &m.Hosts[i].Name)
	}
	for i := range m.Service {
		lists = append(lists, &m.Service[i].Address)
	}
	for _, value := range flagValues(m, hostFlags) {
		lists = append(lists, value.arg)
	}
	return append(lists, &m.Endpoint)
}

// flagValue is the value of a flag in the command line of a manifest.
type flagValue struct {
	arg    *string
	prefix string // "--flag=" if the argument also has the flag
}

func (v flagValue) text() string { return strings.TrimPrefix(*v.arg, v.prefix) }

// flagValues returns the values of the given flags.
func flagValues(m *result.Manifest, flags []string) (values []flagValue) {
	for i, arg := range m.Command {
		flag, _, joined := strings.Cut(arg, "=")
		switch {
		case !slices.Contains(flags, flag):
		case joined:
			values = append(values, flagValue{&m.Command[i], flag + "="})
		case i+1 < len(m.Command):
			values = append(values, flagValue{&m.Command[i+1], ""})
		}
	}
	return values
}

var (
	hostFlags  = []string{"--hosts", "--load-host", "--targets", "--endpoint"}
	loginFlags = []string{"--user"}
	// commandFlags take shell commands, in which any word may be a name.
	commandFlags = []string{"--kill", "--start", "--stop", "--leader-of", "--ssh", "--kubectl"}

	// aroundHost matches the flag and the URL scheme before a host, and the directory after it.
	aroundHost = regexp.MustCompile(`^(?:--[a-z-]+=)?(?:\w+://)?|:~.*|:/.*`)
)

// addHost adds the names in [LOGIN@]HOST[:PORT][=ADDRESS][:DIR], in a URL, or in KIND/[NAMESPACE/]NAME.
func (s *survey) addHost(text string) {
	isURL := strings.Contains(text, "://")
	text = aroundHost.ReplaceAllString(strings.TrimSpace(text), "")
	parts := strings.Split(text, "/")
	if isURL {
		parts = parts[:1]
	} else if len(parts) > 1 {
		parts = parts[1:]
	}

	for _, part := range parts {
		if at := strings.LastIndex(part, "@"); at >= 0 {
			login, _, _ := strings.Cut(part[:at], ":")
			s.names.AddLogin(login)
			part = part[at+1:]
		}
		for name := range strings.SplitSeq(part, "=") {
			if host, _, err := net.SplitHostPort(name); err == nil {
				name = host
			}
			s.names.AddHost(strings.Trim(name, "[]"))
		}
	}
}

// publisher has the names of the user who runs Publish.
type publisher struct {
	host, login string
	homes       []string
}

func currentPublisher() publisher {
	var p publisher
	p.host, _ = os.Hostname() // empty if it is unknown
	if current, err := user.Current(); err == nil {
		p.login = current.Username
		p.homes = append(p.homes, current.HomeDir)
	}
	p.homes = append(p.homes, os.Getenv("HOME"))
	return p
}

// addLocalNames adds the names of the publisher, who usually also measured. A result does not list them, but its
// paths, labels and error messages may have them.
func addLocalNames(names *redact.Names) {
	p := currentPublisher()
	if p.host != "" {
		names.AddHost(p.host)
	}
	if p.login != "" {
		names.AddLogin(p.login)
	}
	for _, home := range append(p.homes, "/root") {
		names.AddHome(home)
	}
}
