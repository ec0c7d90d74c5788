package systemfile

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile/expr"
	"github.com/raftmark/raftmark/internal/redact"
)

const (
	fileHeader    = "version: 1\nname: test\n"
	httpKVSpec    = "write: {http: 'PUT /kv/{{key}}', body: '{{value}}'}\nread: {http: 'GET /kv/{{key}}'}\n"
	referencePage = "../../../docs/reference/system-files.md"
)

// must returns a function that fails the test if err is not nil, and otherwise returns value.
func must[T any](value T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func parse(t testing.TB, text string) *File {
	t.Helper()
	return must(Parse("s.yaml", []byte(text)))(t)
}

func TestBuiltinFilesAreValidAndUnchangedByRedaction(t *testing.T) {
	parse(t, string(Starter()))
	for _, name := range Builtin() {
		f := must(Load(name))(t)
		for _, durability := range []string{"hardened", "shipped", "none"} {
			if p := must(f.Product(map[string]string{"durability": durability}))(t); p.Promise == "" || p.Renewal == 0 {
				t.Errorf("%s: got durability promise %q and lease renewal period %v, want both to be set", name, p.Promise,
					p.Renewal)
			}
		}
		if storedText := redact.New().WithYAML(f.doc.Text).YAML(f.Text()); string(storedText) != string(f.doc.Text) {
			t.Errorf("%s: redaction changed the file, although the file has no secrets:\n%s", name, storedText)
		}
		if _, err := f.Product(map[string]string{"typo": "1"}); err == nil {
			t.Errorf("%s accepts an unknown variable", name)
		}
	}
}

func TestErrorsNameLineFieldAndValue(t *testing.T) {
	for line, want := range map[string]string{
		"nodes: 10":                                   "s.yaml:3: nodes: 10, want 1 to 9",
		"nodes: many":                                 `s.yaml:3: nodes: "many", want a whole number`,
		"begin: x":                                    `s.yaml:3: unknown field "begin"`,
		"start: x {{prot}}":                           `s.yaml:3: start: unknown name "prot", want one of`,
		"start: x {{if id == one}}y{{end}}":           "or text in quotes",
		"start: {{dir}}/x":                            "needs quotes",
		"init: [[x, null]]":                           "s.yaml:3: init: no value, want text or a number",
		"start: x > log":                              "commands do not run in a shell",
		"start: env sh -ec 'x {{dir}}'":               "not allowed in the script of sh -c",
		"start: x {{if first}}":                       "no matching {{end}}",
		"start: A=1 x":                                "use the key env",
		"start: su u -c 'x {{dir}}'":                  "not allowed in the script of su -c",
		"start: bash -c -o errexit '{{dir}}'":         "not allowed in the script of bash -c",
		"start: sh -c 'exec \"$@\"' sh sh -c {{dir}}": "not allowed in the script of sh -c",
		"tls:": "tls: no value",
		"vars: {v: " + strings.Repeat("x", 1<<16) + "}\nstart: '" + strings.Repeat("{{v}} ", 1025) + "'": "maximum of 64 MiB",
		"vars: {dir: 1}":                  `the name "dir" is already in use`,
		"files: [{path: ../x}]\nstart: x": `files[0].path: "../x"`,
		"leader: {http: GET /, port: p}":  `leader.port: "p", want one of client`,

		"metrics: {}": "metrics.quantities: missing",
		"metrics: {quantities: {fsync: {metric: a}}}":                 `"fsync", want one of`,
		"metrics: {quantities: {gc: {metric: (}}}":                    `gc.metric: "("`,
		"metrics: {quantities: {gc: {metric: a, unit: h}}}":           `gc.unit: "h"`,
		"metrics: {quantities: {gc: {metric: a, limit: 1s}}}":         "applies only to",
		"metrics: {quantities: {log_fsync: {metric: a, limit: 10}}}":  `limit: "10", want a duration`,
		"metrics: {tls_env: [A], quantities: {gc: {metric: a}}}":      "tls_env: 1 names, want 3",
		"metrics: {alarms: {post: /}, quantities: {gc: {metric: a}}}": "metrics.alarms: want both post and field",
		"metrics: {path: POST /, quantities: {gc: {metric: a}}}":      `metrics.path: "POST /"`,
	} {
		_, err := Parse("s.yaml", []byte(fileHeader+line+"\n"+httpKVSpec))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%.80s: got %v, want one line with %q", line, err, want)
		}
	}
}

func TestVariablesAreNotWordSplitAndInitRunsOnce(t *testing.T) {
	f := parse(t, fileHeader+httpKVSpec+`vars: {v: x}
files: [{path: c/once, text: "{{v}}", once: true}]
init: [mkdir data]
start: sh -c 'exec "$@"' sh {{v}} {{others " "}}-p {{id}}{{end}} {{if not first}}join{{end}} {{{node}}}
`)
	const value = `a "b' $(c)`
	nodes := []product.Node{{ID: 1, Dir: t.TempDir(), Ports: []int{1}}, {ID: 2, Dir: t.TempDir(), Ports: []int{2}}}
	c := must(must(f.Product(map[string]string{"v": value}))(t).New(product.Place{Nodes: nodes}))(t)
	for _, content := range []string{value, "rewritten"} {
		got := must(c.Commands(nodes[0]))(t)[0].Args
		if want := []string{"-c", `exec "$@"`, "sh", value, "-p", "2", "{n1}"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := must(os.ReadFile(nodes[0].Path("c/once")))(t); string(got) != content {
			t.Errorf("got file content %q, want %q", got, content)
		}
		must(0, os.WriteFile(nodes[0].Path("c/once"), []byte("rewritten"), 0o600))(t)
	}
}

func TestCommonCommandSyntax(t *testing.T) {
	place := product.Place{Nodes: []product.Node{{ID: 1, Dir: t.TempDir(), Ports: []int{1}}}}
	for text, want := range map[string]string{
		"start: |\n  x -a \\\n    -b '\\'":                        `-a|-b|\`,
		`start: sh -c 'exec "$@"' sh x -c {{node}}`:               `-c|exec "$@"|sh|x|-c|n1`,
		"start: >\n  x -a\n  # -b {{id}}\n  -c '#d' # -e\n  -f#g": "-a|-c|#d|-f#g",
		"start: |\n  x -a\n  #-b 1\n  -c":                         "-a|-c",
		"start: sh run.sh -c {{node}}":                            "run.sh|-c|n1",
		"start: x\nenv: {A: 0755, B: 1.10}":                       "A=0755|B=1.10",
		"env: {A: &a 1, B: *a}\nstart: x":                         "A=1|B=1",
	} {
		c := must(must(parse(t, fileHeader+httpKVSpec+text).Product(nil))(t).New(place))(t)
		got := must(c.Commands(place.Nodes[0]))(t)[0]
		if got := strings.Join(append(got.Args, got.Env...), "|"); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}

	f := parse(t, fileHeader+httpKVSpec+"vars: {v: a}\nfiles: [{path: run.sh, text: 'x {{v}}'}]\nstart: sh run.sh")
	for value, isShellSafe := range map[string]bool{"a/b:1": true, "a b": false, "$a": false} {
		if _, err := must(f.Product(map[string]string{"v": value}))(t).New(place); (err == nil) != isShellSafe {
			t.Errorf("value %q substituted into a shell script: got error %v, want an error only if the value needs quoting",
				value, err)
		}
	}
}

func TestConditionsParseWithoutSpacesAroundOperators(t *testing.T) {
	s := parse(t, fileHeader+httpKVSpec).sample(nil)
	s.reply = &reply{}
	s.reply.Body = `{"code": 500, "role": "a", "kvs": [{"key": "YQ==", "size": 2}]}`
	for source, want := range map[string]bool{
		"not json.code==500":        false,
		"json.code==500":            true,
		"json.code!=500":            false,
		"json.code!=200":            true,
		"json.code>=500":            true,
		"json.code<500":             false,
		`json.role=="a"`:            true,
		"json.code=500":             true,
		"json.kvs.key=YQ==.size==2": true,
		"json.kvs.key=YQ==.size>2":  false,
	} {
		e := must(expr.Parse(source, func(string) error { return nil }))(t)
		if got, err := e.True(s); got != want || err != nil {
			t.Errorf("%s: got %v (error: %v), want %v", source, got, err, want)
		}
	}
}

func TestWindowsEncodingsAreAccepted(t *testing.T) {
	for _, name := range Builtin() {
		want := must(Load(name))(t)
		utf8WithBOM := "\ufeff" + strings.ReplaceAll(string(want.Text()), "\n", "\r\n")
		utf16Text := must(binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(utf8WithBOM))))(t)
		for _, text := range []string{utf8WithBOM, string(utf16Text)} {
			if !reflect.DeepEqual(parse(t, text).spec, want.spec) {
				t.Errorf("%s parses differently in the encoding that starts with the bytes %q", name, text[:4])
			}
		}
	}
}

func TestTruncatedReplyContainsNoPartOfSecret(t *testing.T) {
	b := &binding{session: &session{}, secrets: redact.Redactor{}.With("made up secret")}
	for _, secret := range []string{"made up secret", `{"token":"made-up-secret"}`} {
		body := strings.Repeat("x", summaryBytesMax-len("HTTP 500  ")-len(secret)+5) + " " + secret
		x := exchange{binding: b}
		x.reply = &reply{kind: kindHTTP}
		x.reply.Status = 500
		x.reply.Body = body
		if err := x.unexpected(""); strings.Contains(err.Error(), "made") {
			t.Errorf("got %v, want an error without any part of the secret", err)
		}
	}
}

func TestErrorIncludesTruncatedReplyWithoutWordBreaks(t *testing.T) {
	x := exchange{binding: &binding{session: &session{}}}
	x.reply = &reply{kind: kindHTTP}
	x.reply.Status, x.reply.Body = 500, strings.Repeat("x", summaryBytesMax)
	if err := x.unexpected(""); !strings.HasSuffix(err.Error(), "xxx…") {
		t.Errorf("got %v, want an error that ends with the truncated reply", err)
	}
}

func TestErrorIsRedactedEvenIfFileHasNoCredentials(t *testing.T) {
	b := &binding{session: &session{}, secrets: redact.Redactor{}.With("made-up-secret")}
	if err := b.hideError(errors.New("bad made-up-secret")); err.Error() != "bad "+redact.Mask {
		t.Errorf("got %v, want the secret to be redacted", err)
	}
}

func TestSchemaAndReferencePageListEveryKey(t *testing.T) {
	schema := must(Schema())(t)
	doc := string(must(os.ReadFile(referencePage))(t))
	source := string(must(os.ReadFile("spec.go"))(t)) + string(must(os.ReadFile("metrics.go"))(t))
	keys := regexp.MustCompile(`yaml:"(\w+)"`).FindAllStringSubmatch(source, -1)
	if !json.Valid(schema) || len(keys) < 40 {
		t.Fatalf("got %d keys, want at least 40 and a schema that is valid JSON: %s", len(keys), schema)
	}
	for _, key := range keys {
		if !strings.Contains(string(schema), `"`+key[1]+`": {`) || !regexp.MustCompile("`"+key[1]+"[`:]").MatchString(doc) {
			t.Errorf("the JSON schema or the reference page lacks the key %s", key[1])
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(Starter())
	for _, name := range Builtin() {
		f.Add(must(Load(name))(f).Text())
	}
	f.Fuzz(func(_ *testing.T, text []byte) {
		if file, err := Parse("s.yaml", text); err == nil {
			_, _ = file.Product(nil)
			_ = file.Driver(nil)
		}
	})
}

func FuzzReply(f *testing.F) {
	f.Add(`{"a":[{"n":"x","v":1}]}`, "a.n=x.v")
	f.Add("role: master\r\n", "role")
	f.Fuzz(func(_ *testing.T, body, path string) {
		r := &reply{}
		r.Body = body
		_, _, _ = r.lookup("json." + path)
		_, _, _ = r.lookup("field." + path)
	})
}
