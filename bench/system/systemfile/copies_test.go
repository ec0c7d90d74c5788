package systemfile

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// newProject returns a directory for a system file, with a password, a TLS key and other files.
func newProject(tb testing.TB) string {
	tb.Helper()
	here := filepath.Join(tb.TempDir(), "a [project]*")
	for _, name := range []string{
		"../bin/server", "serve", "a.conf", "b.conf", "my own.conf", "client.py", "customers.csv", "n1.pem", "n2.pem",
		"password", "key.pem", "lib/a.jar", "lib/.env", "lib/.git/config", "secrets/password", "secrets/ca.crt",
	} {
		name = filepath.Join(here, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, nil, 0o600)); err != nil {
			tb.Fatal(err)
		}
	}
	return here
}

const projectHeader = `version: 1
name: sample
vars: {conf: a}
credentials: {password_file: secrets/password}
tls: {ca: "{{here}}/secrets/ca.crt", cert: /etc/client.pem, key: key.pem}
`

// copiedFiles returns the files that a host gets for a system file with the given keys.
func copiedFiles(t *testing.T, here, keys string, loadHost bool) (names []string, err error) {
	t.Helper()
	if !strings.Contains(keys, "client:") {
		keys += "\nclient: cat"
	}

	f := must(Parse(filepath.Join(here, "sample.yaml"), []byte(projectHeader+keys)))(t)
	copies, err := f.Copies(CopyOptions{Arms: []map[string]string{nil}, Secrets: f.SecretFiles(nil), LoadHost: loadHost})
	for _, c := range copies {
		for _, path := range c.files {
			names = append(names, must(filepath.Rel(here, path))(t))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names))), err
}

func TestPlainPathsAreCopied(t *testing.T) {
	here := newProject(t)
	for keys, want := range map[string]string{
		"start: server --conf={{ here }}/a.conf b.conf ./lib {{here}}/absent.log":             "a.conf",
		"start: server {{if has_env.X}}{{here}}/a.conf{{else}}{{here}}/b.conf{{end}}":         "a.conf b.conf",
		"start: ../bin/server\nrequires: [./serve, a.conf]":                                   "../bin/server serve",
		"start: server '{{here}}/my own.conf' {{here}}/a.conf {{id}}":                         "a.conf my own.conf",
		"start: server\nenv: {PATHS: '{{here}}/lib/a.jar:/usr/lib'}":                          "lib/a.jar",
		"start: server\nfiles: [{path: c, text: 'cert = \"{{here}}/n1.pem\";'}]":              "n1.pem",
		"start: server --password-file {{here}}/secrets/password":                             "secrets/password",
		"server_version: serve lib {{here}}/a.conf\nform: [{run: 'sh {{here}}/serve'}]":       "a.conf serve",
		"form: [{run: 'tool {{dir}}/a.jar http://{{client}}/lib {{password}} {{node}}.pem'}]": "",
		"form: [{run: 'sh {{if first}}serve{{else}}\"my own.conf\"{{end}}'}]":                 "my own.conf serve",
		"start: server \"{{here}}\"/out.log {{here}}/logs/{{node}}.log":                       "",
		"client: python3 client.py key.pem {{here}}/a.conf":                                   "",
		"start: server {{here}} {{here}}/lib\ncopy: []":                                       "",
		"server_version: tool key.pem secrets/password\ncopy: [serve]":                        "serve",
	} {
		if got, err := copiedFiles(t, here, keys, false); err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: got %q and the error %v, want %s", keys, got, err, want)
		}
	}
}

func TestClientArgumentsGoToTheLoadHost(t *testing.T) {
	const want = "client.py key.pem secrets/ca.crt secrets/password"
	got, err := copiedFiles(t, newProject(t), "client: python3 client.py --key key.pem", true)
	if err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %q and the error %v, want %s", got, err, want)
	}
}

func TestOtherPathsAreRefusedWithTheLineToAdd(t *testing.T) {
	here := newProject(t)
	for keys, line := range map[string]string{
		"start: sh run.sh\nfiles: [{path: run.sh, text: 'exec \"{{here}}\"/serve'}]": "copy: [serve]",
		"start: sh run.sh\nfiles: [{path: run.sh, text: 'cd {{here}}; ./serve'}]":    "copy: [FILE]",
		"start: sh run.sh\nfiles: [{path: run.sh, text: 'cat {{here}}/lib/$NAME'}]":  "copy: [lib]",

		"start: server {{here}}":                                   "copy: [FILE]",
		"start: server {{here}}/..":                                "copy: [FILE]",
		"start: server {{here}}/lib/../":                           "copy: [FILE]",
		"start: server {{here | json}}":                            "copy: [FILE]",
		"start: server {{here | trim}}/a.conf":                     "copy: [a.conf]",
		"start: server '{{here | trim}}/my own.conf'":              `copy: ["my own.conf"]`,
		"start: server -cp {{here}}/lib":                           "copy: [lib]",
		"start: server -cp {{here}}/lib/*":                         "copy: [lib]",
		"start: server {{here}}/lib/{{node}}.pem":                  "copy: [lib]",
		"start: server {{here}}/{{node}}.pem":                      "copy: [FILE]",
		"start: server {{here}}/a.conf{{id}}":                      "copy: [FILE]",
		"start: server {{here}}/{{if first}}a.conf{{end}}":         "copy: [FILE]",
		"start: server {{here}}/secrets {{here}}/lib {{here}}/lib": "copy: [lib, secrets]",
		"server_version: tool key.pem":                             "copy: [key.pem]",
		"maintenance: {compact: [{run: tool ./secrets/password}]}": "copy: [secrets/password]",
		"client: python3 client.py {{here}}/lib":                   "copy: [lib]",
	} {
		if _, err := copiedFiles(t, here, keys, true); err == nil || !strings.HasSuffix(err.Error(), line) {
			t.Errorf("%s: got %v, want an error that ends with %s", keys, err, line)
		}

		line = strings.Replace(line, "FILE", "serve", 1)
		if _, err := copiedFiles(t, here, keys+"\n"+line, true); err != nil {
			t.Errorf("%s with %s: %v", keys, line, err)
		}
	}
}

func TestDirectoryCarriesNoSecretsAndNoHiddenFiles(t *testing.T) {
	here := newProject(t)
	err := errors.Join(os.Symlink("../secrets/password", filepath.Join(here, "lib/symlink")),
		os.Link(filepath.Join(here, "key.pem"), filepath.Join(here, "lib/hard-link")))
	if err != nil {
		t.Fatal(err)
	}

	for loadHost, want := range map[bool]string{
		false: "lib/a.jar secrets/ca.crt",
		true:  "key.pem lib/a.jar secrets/ca.crt secrets/password",
	} {
		got, err := copiedFiles(t, here, "copy: [lib, secrets/]", loadHost)
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("load host %v: got %q and the error %v, want %s", loadHost, got, err, want)
		}
	}
}

func TestDirectoryFollowsOnlyLinksToItsOwnFiles(t *testing.T) {
	here := newProject(t)
	if err := os.WriteFile(filepath.Join(here, "library"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for link, target := range map[string]string{
		"lib/b.jar":    "a.jar",
		"lib/c.jar":    filepath.Join(here, "lib/b.jar"),
		"lib/broken":   "absent",
		"lib/chain":    "outside",
		"lib/config":   ".git/config",
		"lib/dir":      "../secrets",
		"lib/env":      ".env",
		"lib/outside":  "../../bin/server",
		"lib/prefix":   "../library",
		"secrets/copy": "password",
		"linked":       "secrets",
	} {
		if err := os.Symlink(target, filepath.Join(here, link)); err != nil {
			t.Fatal(err)
		}
	}

	f := must(Parse(filepath.Join(here, "sample.yaml"), []byte(projectHeader+"client: cat")))(t)
	for name, want := range map[string]string{
		"lib": "lib/ (files: 3; withheld: link lib/broken, link lib/chain, link lib/config, link lib/dir, link lib/env, " +
			"link lib/outside, link lib/prefix)",
		"linked": "linked/ (files: 1; withheld: secret linked/copy, secret linked/password)",
	} {
		if got := must(f.listFiles(name, f.SecretFiles(nil)))(t).String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}

	const want = "lib/a.jar lib/b.jar lib/c.jar lib/env lib/outside"
	got, err := copiedFiles(t, here, "copy: [lib, lib/env]\nstart: server {{here}}/lib/outside", false)
	if err != nil || strings.Join(got, " ") != want {
		t.Errorf("with named links: got %q and the error %v, want %s", got, err, want)
	}
}

func TestInvalidCopyIsRefused(t *testing.T) {
	here := newProject(t)
	for _, entry := range []string{"/etc", "''", "'{{here}}/lib'"} {
		text := projectHeader + "client: cat\ncopy: [" + entry + "]"
		if _, err := Parse(filepath.Join(here, "sample.yaml"), []byte(text)); err == nil {
			t.Errorf("%s: got no error", entry)
		}
	}

	if err := os.Truncate(filepath.Join(here, "lib/a.jar"), copyBytesMax+1); err != nil {
		t.Fatal(err)
	}
	for _, entry := range []string{"absent", "lib"} {
		if _, err := copiedFiles(t, here, "copy: ["+entry+"]", false); err == nil {
			t.Errorf("%s: got no error", entry)
		}
	}
}

// Without the key copy, a host gets no directory, and no file whose name is not in the text.
func FuzzCopies(f *testing.F) {
	for _, text := range []string{
		`"{{here}}"/serve`, "{{here}}/a.conf", "{{here}}/[", "{{here}}/{{if first}}lib{{end}}/", "{{here}}/lib/../serve",
	} {
		f.Add(text)
	}

	here := newProject(f)
	quoteOrTag := regexp.MustCompile(`["']|\{\{.*?\}\}`)
	f.Fuzz(func(t *testing.T, command string) {
		text := "version: 1\nname: sample\nclient: cat\nform:\n- run: >\n   tool " + command
		file, err := Parse(filepath.Join(here, "sample.yaml"), []byte(text))
		if err != nil || file.spec.Copy != nil {
			return
		}

		literal := quoteOrTag.ReplaceAllString(command, "")
		copies, _ := file.Copies(CopyOptions{Arms: []map[string]string{nil}})
		for _, c := range copies {
			if c.isDir || !strings.Contains(literal, filepath.Base(c.name)) {
				t.Errorf("%q copies %s", command, c)
			}
		}
	})
}
