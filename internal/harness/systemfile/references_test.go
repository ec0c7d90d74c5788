package systemfile

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestHostsGetOnlyTheFilesThatTheirCommandsName(t *testing.T) {
	const text = `version: 1
name: sample
vars: {mode: fast}
env: {PYTHONPATH: "{{here}}/lib:/usr/lib"}
requires: [./helper]
files: [{path: conf, text: 'cert = "{{here}}/{{node}}.pem"; log = {{here}}/absent'}]
start: ["../bin/server", "{{here}}/{{mode}} mode.conf", "unnamed"]
form: [{run: python3 form.py data}]
client: sh -c "exec python3 client.py"
credentials: {password_file: password}
`

	here := filepath.Join(t.TempDir(), "system")
	nodes := []string{"../bin/server", "fast mode.conf", "form.py", "helper", "lib", "n1.pem", "n2.pem"}
	client := []string{"client.py", "lib", "password"}
	others := []string{"lib/module.py", "n3.pem", "slow mode.conf", "unnamed", "data/file"}
	for _, name := range slices.Concat(others, nodes, client) {
		if name == "lib" {
			continue
		}
		name = filepath.Join(here, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}

	f, err := Parse(filepath.Join(here, "sample.yaml"), []byte(text))
	if err != nil {
		t.Fatal(err)
	}

	relative := func(paths []string) []string {
		for i := range paths {
			paths[i], _ = filepath.Rel(here, paths[i])
		}
		return paths
	}
	if got := relative(f.nodeFiles(f.Vars(), 2)); !slices.Equal(got, nodes) {
		t.Errorf("the nodes' hosts get %q, want %q", got, nodes)
	}
	if got := relative(f.clientFiles(f.Vars(), 2)); !slices.Equal(got, client) {
		t.Errorf("the load host also gets %q, want %q", got, client)
	}
}

func TestHostsGetTheFilesOfEveryVersionAndEnvironment(t *testing.T) {
	here := t.TempDir()
	if err := os.Mkdir(filepath.Join(here, "lib"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a.conf", "b.conf", "n1.conf", "agent.jar"} {
		if err := os.WriteFile(filepath.Join(here, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for rest, want := range map[string][]string{
		"\nfiles: [{path: c, text: '{{last.version}} {{here}}/{{node}}.conf'}]":     {"n1.conf"},
		"{{if version == 3}}{{here}}/a.conf{{else}}{{ here }}/b.conf{{end}}":        {"a.conf", "b.conf"},
		"{{if has_env.SET_ONLY_ON_THE_HOST}}--conf={{here}}/a.conf{{end}} --verify": {"a.conf"},
		"{{if version < 2}}{{else if version < 3}}{{here}}/{{node}}.conf{{end}}":    {"n1.conf"},
		"{{if has_env.X}}/etc{{else}}{{here}}{{end}}/a.conf":                        {"a.conf"},
		"{{if nodes == 2}}{{here}}/a.conf{{end}} {{here}}/*.jar":                    nil,
		"{{here}}/{{if version < 3}}a.conf{{else if version >= 3}}b.conf{{end}}":    {"a.conf", "b.conf"},
		"{{if version > 3.5 and version < 3.6}}{{here}}/a.conf{{end}}":              {"a.conf"},
		`{{here}}/{{if has_env.X}}a.conf{{else}}{{fail "set X"}}{{end}}`:            {"a.conf"},
		"{{if nodes == 9 and has_env.X}}{{here}}/a.conf{{end}}":                     nil,
		"{{if has_env.X and not is_script.server}}{{here}}/a.conf{{end}}":           {"a.conf"},
		`{{here}}/a.conf {{if not version matches "^[45]x"}}{{fail "old"}}{{end}}`:  {"a.conf"},
		"{{if version >= min}}{{here}}/a.conf{{end}}\nvars: {min: 3.5}":             {"a.conf"},
		"{{if not version}}{{here}}/a.conf{{end}}":                                  {"a.conf"},
		"{{here}}/{{if version >= 3}}b.conf{{end}} --verify":                        {"b.conf"},
		"{{here}}/{{d}}/{{if has_env.X}}a.conf{{end}}\nvars: {d: ''}":               {"a.conf"},
		"-cp {{here}}/ -c {{here}}/{{if has_env.X}}a.conf{{end}}":                   {".", "a.conf"},
		"-cp {{here}}/ # was {{here}}/{{if has_env.X}}a.conf{{end}}":                {"."},
		"{{here}}/lib/{{if has_env.X}} --debug{{end}}":                              {"lib"},
		"{{here}}/{{d}}/{{if has_env.X}}:/x.jar{{end}}\nvars: {d: lib}":             {"lib"},
		"{{here}}/lib/./ {{dir}}":                                                   {"lib"},
		"{{here}}/{{d}}\nvars: {d: ./}":                                             {"."},
		`{{here}}/lib/{{if version < 3}}{{fail "old"}}{{end}} --verify`:             {"lib"},
		"{{here}}/lib/{{if has_env.X}}{{else}} --debug{{end}}":                      {"lib"},
		"\nenv: {A: \"{{here}}/lib/{{if has_env.X}}\\nb{{end}}\"}":                  {"lib"},
		"\nenv: {A: '{{here}}/a.conf ../../{{if nodes > 5}}b{{end}}'}":              {"a.conf"},
		"\nenv: {A: '{{here}}/a.conf --log ../../'}":                                {"a.conf"},
		"{{ here }}/{{ if has_env.X }}a.conf{{end}}":                                {"a.conf"},
		`{{here}}{{if has_env.X}}/a.conf{{else}}{{fail "set X"}}{{end}}`:            {"a.conf"},
		`{{if version matches "^3\.5"}}{{here}}/a.conf{{end}}`:                      {"a.conf"},
		"\nfiles: [{path: c, text: '{{here}}/{{version}}.conf'}]":                   nil,
		"--dir {{here}}/ --data {{dir}}/{{if has_env.X}}x{{end}}":                   {"."},
		"-javaagent:{{here}}/agent.jar=port -cp {{here}}/lib/*":                     {"agent.jar", "lib"},
	} {
		text := "version: 1\nname: sample\nclient: cat\nserver_version: server -v\nstart: server " + rest
		f, err := Parse(filepath.Join(here, "sample.yaml"), []byte(text))
		if err != nil {
			t.Fatal(err)
		}

		got := f.nodeFiles(f.Vars(), 3)
		for i := range got {
			got[i], _ = filepath.Rel(here, got[i])
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the hosts get %q, want %q", rest, got, want)
		}
	}
}

func TestFailedArgumentDoesNotHideTheDirectoryBeforeIt(t *testing.T) {
	here := t.TempDir()
	const text = `version: 1
name: sample
client: cat
server_version: server -v
start: [server, "{{here}}/", '{{if not version matches "^[45]x"}}{{fail "old"}}{{end}}']
`

	f := must(Parse(filepath.Join(here, "sample.yaml"), []byte(text)))(t)
	if got := f.nodeFiles(f.Vars(), 3); !slices.Equal(got, []string{here}) {
		t.Errorf("the hosts get %q, want %s", got, here)
	}
}

func TestLoadHostGetsTheClientOfARunningCluster(t *testing.T) {
	here := t.TempDir()
	client := filepath.Join(here, "attached.py")
	if err := os.WriteFile(client, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	const text = "version: 1\nname: sample\nserver_version: server -v\n" +
		"client: python3 {{if not version}}attached.py{{end}}"
	f := must(Parse(filepath.Join(here, "sample.yaml"), []byte(text)))(t)
	if got := f.clientFiles(f.Vars(), 3); !slices.Equal(got, []string{client}) {
		t.Errorf("the load host gets %q, want %s", got, client)
	}
}

func TestAnEmptyBranchDoesNotCopyItsDirectory(t *testing.T) {
	for _, c := range []struct{ dir, argument string }{
		{"my conf", "{{here}}/my conf/{{if has_env.X}}a.conf{{end}}"},
		{"zone=a", "{{here}}/zone=a/{{if has_env.X}}a.conf{{end}}"},
		{"conf", "{{here}}/{{if has_env.X}}conf/{{if has_env.Y}}a.conf{{end}}{{end}}"},
	} {
		here := t.TempDir()
		want := filepath.Join(here, c.dir, "a.conf")
		for _, dir := range []string{c.dir, "my", "zone"} { // two of them are prefixes of a name
			if err := os.Mkdir(filepath.Join(here, dir), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.WriteFile(want, nil, 0o600); err != nil {
			t.Fatal(err)
		}

		// The URL is not a path, and must not disturb the search.
		text := "version: 1\nname: sample\nclient: cat\n" +
			"start: [server, '" + c.argument + "', 'http://{{if has_env.X}}a{{else}}b{{end}}']"
		f, err := Parse(filepath.Join(here, "sample.yaml"), []byte(text))
		if err != nil {
			t.Fatal(err)
		}

		if got := f.nodeFiles(f.Vars(), 3); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: the hosts get %q, want only %q", c.argument, got, want)
		}
	}
}

func TestARelativePathCopiesOnlyWhatItNames(t *testing.T) {
	here := t.TempDir()
	if err := os.Mkdir(filepath.Join(here, "lib"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"client.py", "lib/extra.py"} {
		if err := os.WriteFile(filepath.Join(here, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for client, want := range map[string]string{
		"python3 ./lib/{{if has_env.X}}extra.py{{end}}": "lib/extra.py",
		"python3 ./{{if has_env.X}}client.py{{end}}":    "client.py",
		"python3 ./lib/{{if has_env.X}} --debug{{end}}": "lib",
		"[sh, -c, './client.py --log ../../']":          "client.py",
	} {
		text := "version: 1\nname: sample\nstart: server\nclient: " + client
		f := must(Parse(filepath.Join(here, "sample.yaml"), []byte(text)))(t)

		if got := f.clientFiles(f.Vars(), 3); !slices.Equal(got, []string{filepath.Join(here, want)}) {
			t.Errorf("%s: the load host gets %q, want only %s", client, got, want)
		}
	}
}
