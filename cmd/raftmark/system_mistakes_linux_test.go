package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/bench/system/testbed"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
)

// toyStoreArg is the first argument that turns the test binary into a node of a minimal key-value store.
const toyStoreArg = "toy-store"

func init() {
	if len(os.Args) > 1 && os.Args[1] == toyStoreArg {
		log.Fatal(serveToyStore(os.Args[2:]))
	}
}

// serveToyStore runs a node. The nodes of a cluster share a directory. Only the leader executes operations, and a node
// without --join is the leader of its own cluster. Like many real servers, the node reports errors with HTTP status
// 200.
func serveToyStore(args []string) error {
	flags := flag.NewFlagSet(toyStoreArg, flag.ExitOnError)
	id := flags.String("id", "", "")
	listen := flags.String("listen", "", "")
	join := flags.String("join", "", "")
	if err := flags.Parse(args); err != nil {
		return err
	}

	role := "leader"
	leader := *id
	dir := "."
	if *join != "" {
		leader = *join
		dir = ".."
		if leader != *id {
			role = "follower"
		}
	}

	var mu sync.Mutex
	http.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"role": %q, "leader": %q}`, role, leader)
	})
	http.HandleFunc("/kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var body struct {
			Value []byte `json:"value,omitempty"`
			Error string `json:"error,omitempty"`
		}
		switch file := filepath.Join(dir, fmt.Sprintf("%x", r.PathValue("key"))); {
		case role != "leader":
			body.Error = "not leader"
		case r.Method == http.MethodGet:
			body.Value, _ = os.ReadFile(file) // an absent key has no value
		case json.NewDecoder(r.Body).Decode(&body) != nil || body.Value == nil:
			body.Error = "no value"
		case os.WriteFile(file, body.Value, 0o600) != nil:
			body.Error = "no space"
		}
		_ = json.NewEncoder(w).Encode(body) // fails only if the client has disconnected
	})
	return http.ListenAndServe(*listen, nil)
}

const correctSystemFile = `version: 1
name: store
ports: [client, peer]
start: >
  {{raftmark}} toy-store --id {{id}}
  --listen {{client}} --join {{first.id}}
write:
  http: PUT /kv/{{key | url}}
  body: '{"value": "{{value | base64}}"}'
  ok: not json.error
read:
  http: GET /kv/{{key | url}}
  value: json.value | unbase64
  ok: not json.error
definite: json.error == "not leader"
leader:
  http: GET /status
  leads: json.role == "leader"
`

// A system file describes how to run an external system. Each mistake replaces the first occurrence of correctText in
// correctSystemFile with wrongText. The resulting error must name the line of the mistake. For a multi-line command,
// the error names the command's first line. For a wrong body or an omitted key, the error names the request's line.
var mistakes = map[string]struct {
	correctText, wrongText string
	line                   int
	substr                 string
}{
	"misspelled key":                      {"  leads:", "  leader_if:", 18, "unknown field"},
	"wrong indentation":                   {"  value: json", "value: json", 13, ""},
	"unquoted template":                   {`'{"value": "{{value | base64}}"}'`, "{{value}}", 9, "needs quotes"},
	"unknown placeholder":                 {"{{client}}", "{{address}}", 4, "unknown name"},
	"unknown filter":                      {"unbase64", "b64decode", 13, "b64decode"},
	"no HTTP method":                      {"GET /kv", "/kv", 12, "want a method"},
	"assignment operator":                 {`role == "leader"`, `role = "leader"`, 18, "want an operator"},
	"unquoted text":                       {`role == "leader"`, "role == leader", 18, "text in quotes"},
	"shell redirection":                   {"{{first.id}}", "{{first.id}} > log", 4, "do not run in a shell"},
	"wrong program":                       {"{{raftmark}} toy-store", "no-such-store", 4, "not found on PATH"},
	"wrong flag":                          {"--listen", "--addr", 4, "exited with status 2"},
	"wrong port":                          {"{{client}}", "{{peer}}", 4, "listens on this port"},
	"wrong write path":                    {"PUT /kv", "PUT /keys", 8, "404"},
	"wrong write body":                    {`{"value":`, `{"val":`, 8, "no value"},
	"rejected write counts as success":    {"ok: not json.error", "ok: not json.err", 10, "not leader"},
	"wrong read path":                     {"GET /kv", "GET /v1/kv", 12, "404"},
	"wrong value field":                   {"json.value", "json.data", 13, "found no value"},
	"missing base64 decoding":             {" | unbase64", "", 13, "found the value"},
	"rejected read counts as missing key": {"  ok: not json.error\ndefinite", "definite", 12, "not leader"},
	"single braces":                       {"PUT /kv/{{key | url}}", "PUT /kv/{key}", 8, "found no value"},
	"wrong leader path":                   {"/status", "/health", 17, "404"},
	"no node matches as leader":           {`role == "leader"`, `role == "Leader"`, 18, "0 of 3 nodes"},
	"all nodes match as leader":           {`json.role == "leader"`, "json.leader", 18, "3 of 3 nodes"},
	"nodes do not join": {
		correctSystemFile[strings.Index(correctSystemFile, " --join"):],
		correctSystemFile[strings.Index(correctSystemFile, "\nwrite:"):strings.Index(correctSystemFile, "leader:\n")], 4,
		"one cluster",
	},
}

// benchStore runs a short benchmark of the system that file describes. The timeout applies to each startup stage.
func benchStore(t *testing.T, file string, timeout time.Duration) (dir string, code exit.Code, output string) {
	dir = writeFiles(t, map[string]string{
		"store.yaml": file,
		"short.yaml": fmt.Sprintf("%strial: {recover: %v}", shortScenario, timeout),
	})
	need.Cluster(t)
	code, out, stderr := runWithLeakCheck(t, dir, "bench", "short.yaml", "--system", "store.yaml", "-o", "out", "-q")
	return dir, code, out + stderr
}

var benchAllMistakes = flag.Bool("mistakes-by-command", false, "run the full bench command for every mistake")

// startStore loads a system file and starts its cluster, as bench does before measuring. Unlike bench, startStore skips
// the host calibration, which takes seconds of CPU time. It returns [exit.OK] if the cluster starts.
func startStore(t *testing.T, file string, timeout time.Duration) (dir string, code exit.Code, output string) {
	dir = writeFiles(t, map[string]string{"store.yaml": file})
	f, err := systemfile.Load(filepath.Join(dir, "store.yaml"))
	if err != nil {
		return dir, exit.UsageError, err.Error()
	}

	p, err := f.Product(nil)
	if err = cmp.Or(err, testbed.Installed(p)); err != nil {
		return dir, exit.UsageError, err.Error()
	}

	need.Cluster(t)
	c, err := testbed.Start(t.Context(), testbed.Options{
		Product:     p,
		Dir:         filepath.Join(dir, "data"),
		StartWithin: timeout,
	})
	if err != nil {
		return dir, exit.RunError, err.Error()
	}
	return dir, exit.OK, fmt.Sprint(c.Close())
}

func TestSystemFileErrorsNameTheLine(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			start := startStore
			if *benchAllMistakes || name == "wrong read path" {
				start = benchStore
			}
			linePattern := regexp.MustCompile(fmt.Sprintf(`store\.yaml:%d\b`, m.line))
			// Some mistakes show only when a stage times out. The earlier stages must not, even on a busy host.
			_, code, output := start(t, strings.Replace(correctSystemFile, m.correctText, m.wrongText, 1), 10*time.Second)
			isRejected := code == exit.UsageError || code == exit.RunError
			if !isRejected || !linePattern.MatchString(output) || !strings.Contains(output, m.substr) {
				t.Errorf("got exit code %d, want an error that names line %d and contains %q\n%s", code, m.line, m.substr, output)
			}
		})
	}
}

// This is the control for TestSystemFileErrorsNameTheLine. It does not run in parallel, because other tests' clusters
// can starve the store until its requests time out.
func TestCorrectSystemFileIsBenchmarked(t *testing.T) {
	need.FullSuite(t)
	if _, code, output := startStore(t, correctSystemFile, time.Minute); code != exit.OK {
		t.Errorf("the correct system file does not start: %s", output)
	}
	dir, code, output := benchStore(t, correctSystemFile, time.Minute)
	r, err := result.Open(filepath.Join(dir, "out"))
	if err != nil || (code != exit.OK && code != exit.Invalid) || // a busy host invalidates the timing
		r.Summary.Arms[0].Safety.Checkable == 0 {
		t.Errorf("got exit code %d (read error %v), want a result whose writes were checked for loss\n%s", code, err, output)
	}
}
