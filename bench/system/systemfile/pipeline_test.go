package systemfile

import (
	"bufio"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// orderedFile is a system file for a server that executes the pipelined commands of a connection in order.
const orderedFile = `version: 1
name: store
ordered: true
write: {resp: "SET {{key}} {{value}}", then: [{resp: WAIT 1 0}]}
read: {resp: "GET {{key}}"}
definite: error matches "^MOVED"
`

func TestPipelinesClassifyEachReply(t *testing.T) { testPipelines(t, orderedFile) }

func TestTwoPipelinesUseTwoConnectionsDespiteLimitOfOne(t *testing.T) {
	testPipelines(t, orderedFile+"connections: 1\n")
}

// testPipelines runs two pipelines against a server that replies to only one pipeline per connection.
func testPipelines(t *testing.T, file string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go func() { // reads all commands, then replies to all but the last two
				defer client.Close()
				for in := bufio.NewScanner(client); in.Scan() && in.Text() != "last"; {
				}
				_, _ = io.WriteString(client, "+OK\r\n-MOVED 0 other\r\n-UNKNOWN\r\n$1\r\nv\r\n-UNKNOWN\r\n")
			}()
		}
	}()

	var pipelines [2][]*loadgen.Op
	for i := range pipelines {
		for _, kind := range []loadgen.OpKind{loadgen.Set, loadgen.Set, loadgen.Set, loadgen.Get, loadgen.Get, loadgen.Set} {
			pipelines[i] = append(pipelines[i], &loadgen.Op{Kind: kind, Key: []byte("k"), Value: []byte("x")})
		}
		pipelines[i] = append(pipelines[i], &loadgen.Op{Key: []byte("last")})
	}

	cluster, nodes, err := parse(t, file).Attach(nil, []string{listener.Addr().String()})
	must(0, err)(t)
	defer cluster.Close()
	conn := must(cluster.Dial(t.Context(), nodes[0]))(t).(product.Pipeliner)
	for _, want := range []string{"ok failed unknown ok failed unknown failed", strings.Repeat("failed ", 6) + "failed"} {
		conn.Pipelines(t.Context(), pipelines[0], pipelines[1])
		for _, ops := range pipelines {
			var got []string
			for _, op := range ops {
				got = append(got, op.Outcome.String())
			}
			if strings.Join(got, " ") != want || string(ops[3].Value) != "v" {
				t.Errorf("got outcomes %v and read value %q, want outcomes %s and value v", got, ops[3].Value, want)
			}
		}
		_ = conn.Close() // in the next iteration, all operations fail without being sent
	}
}

func TestOrderedSettingIsOptionalAndRequiresRESP(t *testing.T) {
	const httpFile = "version: 1\nname: store\n" +
		"write: {http: 'PUT /{{key}}', body: '{{value}}'}\nread: {http: 'GET /{{key}}'}\n"
	for text, want := range map[string]string{
		orderedFile: "ordered",
		strings.Replace(orderedFile, "ordered: true\n", "", 1): "unordered",
		httpFile + "ordered: false":                            "unordered",
		httpFile + "ordered: true":                             ":5: ordered: true, but only resp",
	} {
		p, err := parse(t, text).Product(nil)
		got := map[bool]string{true: "ordered", false: "unordered"}[p.Ordered]
		if (err == nil && got != want) || (err != nil && (want[0] != ':' || !strings.Contains(err.Error(), want))) {
			t.Errorf("got ordering %s and error %v, want the ordering or error %s for the file:\n%s", got, err, want, text)
		}
	}
}
