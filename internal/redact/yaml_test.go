package redact

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/textfile"
)

// markedSystemFile is a system file (the YAML description of a system to benchmark) in which «» encloses the secrets.
const markedSystemFile = `version: 1 # the old one had password=«s01»
name: raftmark
vars:
  key_dist: zipf
  db_password: «s02»
  api_token: {default: «s03»}
  pin_secret: «12345»
  shared: &shared «s04»
  copy: «made-up-05» # also the value of a flag
env:
  AWS_SECRET_ACCESS_KEY: «s06/a+b»
  PGPASSWORD: '«it''s 07»'
  STRIPE_KEY: "«s08: #\"»"
  DATABASE_URL: postgres://me:«s09»@h/db
  JAVA_OPTS: -Xmx1g -Dtrust.password=«s10»
  ERLANG_COOKIE: *shared
  A_TOKEN: "{{ password }}"
  PLAIN: «from-environment»
  TLS_PRIVATE_KEY: |
    «s11
    s12»
init:
  - [tool, --password, «s13», --max-tokens, 5]
  - [curl, -u, "me:«s 14»", h]
  - [rsync, -a, from, to, --token, "{{password | hex}}"]
  - - redis-cli
    - -a
    - «s15»
start: >
  server --cluster-token «raftmark» --token=«made-up-05» --password
  «s16» {{if first}}--secret «s17»{{end}} --key-file {{dir}}/key
files:
  - path: server.conf
    text: |
      requirepass «s18»
      superuser:
        password: «s19»
      encrypt = "«s20»"
      port {{client.port}}
form:
  - {resp: AUTH me «s21»}
  - {resp: [CONFIG, SET, masterauth, «s22»]}
  - {http: POST /login, body: '{"name": "me", "password": "«s23»"}'}
write:
  http: PUT /kv/{{key | url}}?api_key=«s24»&n=1
  headers: {Cookie: «session=s25; a=b», X-Api-Key: «s26», Authorization: Basic «s27», Accept: text/plain}
read: {http: "GET /{{key}}", headers: {Authorization: "Bearer {{password}}"}}
login: {http: POST /login, capture: {token: json.token}}
credentials: {user: me, password_env: LOGIN}
tls: {key: client.key}
`

func TestYAMLRedactsOnlySecrets(t *testing.T) {
	t.Setenv("DEPLOY_TOKEN", "from-environment")
	text, want := unmark(markedSystemFile)
	for _, text := range []string{text, want} {
		if got := string(New().WithYAML([]byte(text)).YAML([]byte(text))); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	if got := New().WithYAML([]byte(text)).Text("raftmark: bad made-up-05"); got != "raftmark: bad "+Mask {
		t.Errorf("log message: got %s, want the secret that was learned from the YAML file to be masked", got)
	}
	const axes = "axes: {auth: [on, off], password: [%1, %2]}\n"
	got := New().YAML([]byte(strings.ReplaceAll(axes, "%", "s")))
	if want := strings.ReplaceAll(axes, "%", Mask+"-"); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A scenario is the YAML description of a benchmark, and its axes are the parameters that it varies. Here the secret
// happens to equal a system name. It must be masked in free text, but not in fields that name a system or the scenario.
func TestScenarioIsRedactedOnlyInFreeText(t *testing.T) {
	r := New("raftmark")
	for _, c := range [][2]string{
		{"{system: raftmark, description: a raftmark}", "{system: raftmark, description: a REDACTED}"},
		{"{name: raftmark, vars: {x: raftmark}}", "{name: raftmark, vars: {x: REDACTED}}"},
		{"axes: {system: [raftmark], x: [a, raftmark]}", "axes: {system: [raftmark], x: [a, REDACTED-2]}"},
		{"axes: {vars.STRIPE_KEY: [a, b]}", "axes: {vars.STRIPE_KEY: [REDACTED-1, REDACTED-2]}"},
		{"axes: {vars.requirepass: [a]}", "axes: {vars.requirepass: [REDACTED-1]}"},
		{"axes: {auth: [plain, s3cret], vars.jwt: [rsa]}", "axes: {auth: [plain, REDACTED-2], vars.jwt: [rsa]}"},
		{`axes: {flags: ["--token a1", "--token b2"]}`, `axes: {flags: ["REDACTED-1", "REDACTED-2"]}`},
	} {
		if got := r.Scenario([]byte(c[0])); string(got) != c[1] {
			t.Errorf("got %s, want %s", got, c[1])
		}
		var original, want map[string]any
		err := errors.Join(yaml.Unmarshal([]byte(c[0]), &original), yaml.Unmarshal([]byte(c[1]), &want))
		if got := r.Config(original); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got configuration %v and error %v, want %v", got, err, want)
		}
	}

	if got := r.Choice("auth", "scram", 1); got != "scram" {
		t.Errorf("got auth=%s, want scram, which is not a secret", got)
	}
}

func FuzzYAML(f *testing.F) {
	text, _ := unmark(markedSystemFile)
	for _, seed := range []string{
		text, "", "a: [", "b: \"\\x41\\u00e9 --token 'x\"", "c: x --token  \n  y\r\n", "d: >\n  token=a  \n\n  b\n",
		"e: [{token: 1.5}, [--token, !!str x]]", "f: x --token \"a, b\"#", "? [g]\n: h",
	} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, rest string) {
		const secret = "Tz81kq"
		text := []byte("the_password: \"\\t" + secret + "\"\n" + rest)
		got := Redactor{}.YAML(text)
		var original, redacted map[string]any
		if textfile.Unmarshal(text, &original) != nil || strings.Contains(rest, secret) {
			return
		}
		if err := yaml.Unmarshal(got, &redacted); err != nil || len(redacted) != len(original) ||
			strings.Contains(string(got), secret) {
			t.Errorf("redacting %q returned %q (parse error: %v), "+
				"want valid YAML with the same number of keys and without the secret", text, got, err)
		}
	})
}

func TestFileThatCannotBeParsedKeepsNoSecret(t *testing.T) {
	// Earlier releases accepted and stored the unquoted hyphen.
	file := "run: [cat, -]\nstart:\n  - server\n  - --password\n  - hunter2hunter2\n"
	masked := New().YAML([]byte(file))
	if strings.Contains(string(masked), "hunter2") || string(New().YAML(masked)) != string(masked) {
		t.Errorf("got %q, want a mask that stays as it is", masked)
	}

	if file := "description: a\x1b[0m\n"; string(New().Scenario([]byte(file))) != file {
		t.Errorf("got %q for a scenario without secrets, want %q", New().Scenario([]byte(file)), file)
	}
}
