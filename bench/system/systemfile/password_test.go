package systemfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/access"
)

// fileWithPassword returns a system file whose password file has the given text.
func fileWithPassword(t *testing.T, text string) *File {
	dir := t.TempDir()
	name := filepath.Join(dir, "toy.yaml")
	must(0, os.WriteFile(filepath.Join(dir, "password"), []byte(text), 0o600))(t)
	must(0, os.WriteFile(name, []byte(`version: 1
name: toy
ports: [client]
start: toy --port {{client.port}}
credentials: {password_file: password}
write: {resp: [SET, "{{key}}", "{{value}}"]}
read: {resp: [GET, "{{key}}"]}
`), 0o600))(t)
	return must(Load(name))(t)
}

func TestPasswordLeavesLoopbackInPlaintextOnlyWithAScheme(t *testing.T) {
	f := fileWithPassword(t, "pw\n")
	for target, wantRefusal := range map[string]bool{
		"192.0.2.1:1": true, "127.0.0.1:1": false, "redis://192.0.2.1:1": false, "rediss://192.0.2.1:1": false,
	} {
		c, _, err := f.Attach(nil, []string{target}) // does not connect
		if err == nil {
			err = c.Close()
		}
		if (err != nil) != wantRefusal || errors.Is(err, access.ErrPlaintext) != wantRefusal {
			t.Errorf("%s: got %v, want a refusal: %v", target, err, wantRefusal)
		}
	}
}

func TestStartedServersNeedASecret(t *testing.T) {
	place := product.Place{Nodes: []product.Node{{ID: 1, Host: "127.0.0.1", Ports: []int{1}, Dir: t.TempDir()}}}
	for text, wantRefusal := range map[string]bool{
		"# Ansible managed\n":                   true,
		"# Ansible managed\n7c1f0e5a9b3d48e2\n": false,
	} {
		c, err := must(fileWithPassword(t, text).Product(nil))(t).New(place)
		if err == nil {
			err = c.Close()
		}
		if (err != nil) != wantRefusal {
			t.Errorf("%q: got %v, want a refusal: %v", text, err, wantRefusal)
		}
	}
}

func TestEverySecretOfTheClientsNeedsTLSOrConsent(t *testing.T) {
	t.Setenv("TOY_PASSWORD", "pw")
	const (
		credentials = "credentials: {password_env: TOY_PASSWORD}\n"
		write       = "write: {http: 'PUT /{{key}}', body: '{{value}}'}\n"
		read        = "read: {http: 'GET /{{key}}'}\n"
		requests    = write + read
	)

	for text, wantRefusal := range map[string]bool{
		requests:                           false,
		requests + credentials:             true,
		requests + credentials + "tls: {}": false,

		requests + "login: {http: POST /, capture: {t: body}}":                                             true,
		requests + "ready: {resp: AUTH hunter2}":                                                           true,
		requests + "vars: {db_password: x}\nready: {http: 'GET /{{db_password}}'}":                         true,
		requests + "form: [{http: POST /, capture: {t: body}}, {http: GET /, headers: {Cookie: '{{t}}'}}]": false,

		write + "read: {http: 'GET /{{key}}', headers: {Accept: text/plain}}":                   false,
		write + "read: {http: 'GET /{{key}}', headers: {Authorization: Bearer hunter2}}":        true,
		write + "vars: {t: x}\nread: {http: 'GET /{{key}}', headers: {X-Vault-Token: '{{t}}'}}": true,
		write + "read: {http: 'GET /{{key}}?token=hunter2'}":                                    true,

		"client: toy":                             false,
		"client: toy --password hunter2":          true,
		"client: toy\nenv: {PGPASSWORD: hunter2}": true,
		"client: toy\n" + credentials + "tls: {}": true,
	} {
		f := parse(t, "version: 1\nname: toy\nstart: toy\n"+text)
		if err := f.CheckPlaintext(nil, []string{"127.0.0.1:1"}); err != nil {
			t.Errorf("%s\non loopback: %v", text, err)
		}

		c, _, attachErr := f.Attach(nil, []string{"192.0.2.1:1"}) // does not connect
		if attachErr == nil {
			attachErr = c.Close()
		}
		for _, err := range []error{attachErr, f.CheckPlaintext(nil, []string{"192.0.2.1:1"})} {
			if (err != nil) != wantRefusal || errors.Is(err, access.ErrPlaintext) != wantRefusal {
				t.Errorf("%s\ngot %v, want a refusal: %v", text, err, wantRefusal)
			}
		}
	}
}

func TestBuiltinFilesHaveNoSecret(t *testing.T) {
	for _, name := range Builtin() {
		if err := must(Load(name))(t).CheckPlaintext(nil, []string{"192.0.2.1:1"}); err != nil {
			t.Error(err)
		}
	}
}
