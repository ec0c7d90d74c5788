package systemfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/textfile"
)

// spec is a system file as written. The doc tags are the descriptions in the JSON Schema.
type spec struct {
	Version       int                 `yaml:"version" doc:"The version of the file format: 1."`
	Name          string              `yaml:"name" doc:"The system's name in results."`
	Title         string              `yaml:"title" doc:"The name in reports."`
	Promise       string              `yaml:"promise" doc:"What an acknowledged write has reached."`
	Durable       string              `yaml:"durable" doc:"True if acknowledged writes must survive a power loss."`
	Ordered       string              `yaml:"ordered" doc:"True if pipelined commands take effect in the order sent."`
	Install       string              `yaml:"install" doc:"How to install missing programs."`
	Requires      []string            `yaml:"requires" doc:"Programs that scripts and requests run."`
	Copy          []string            `yaml:"copy" doc:"Relative paths of files and directories for remote hosts."`
	ServerVersion commandSpec         `yaml:"server_version" doc:"A command that prints the server's version."`
	Vars          map[string]variable `yaml:"vars" doc:"Settings with their defaults. Each is an axis."`
	Renewal       string              `yaml:"renewal" doc:"The period of the heartbeat or lease renewal, such as 100ms."`
	Nodes         *int                `yaml:"nodes" doc:"The number of nodes. The default is 3."`
	Ports         []string            `yaml:"ports" doc:"The names of a node's ports. The first one serves clients."`
	Files         []fileSpec          `yaml:"files" doc:"Files to write into a node's directory before it starts."`
	Init          []commandSpec       `yaml:"init" doc:"Commands that run before a node's first start."`
	Start         commandSpec         `yaml:"start" doc:"The command that runs a node in the foreground."`
	Sidecars      []commandSpec       `yaml:"sidecars" doc:"Further processes of a node."`
	Env           map[string]string   `yaml:"env" doc:"Environment variables of the commands."`
	User          string              `yaml:"user" doc:"The user that runs the nodes if raftmark runs as root."`
	AfterStart    []stepSpec          `yaml:"after_start" doc:"Requests that follow every start of a node."`
	Form          []stepSpec          `yaml:"form" doc:"Requests that form the cluster after its first start."`
	Client        commandSpec         `yaml:"client" doc:"A client process, instead of write and read."`
	Descriptors   string              `yaml:"descriptors" doc:"The path of a descriptor set for grpc requests, or etcd."`
	Gateway       string              `yaml:"gateway" doc:"True if requests with both grpc and http use HTTP."`
	Write         *writeSpec          `yaml:"write" doc:"The request that writes a key."`
	Read          *readSpec           `yaml:"read" doc:"The request that reads a key."`
	CAS           *casSpec            `yaml:"cas" doc:"The request that compares and sets a key."`
	Definite      string              `yaml:"definite" doc:"True for an error reply that means: not applied."`
	Permanent     string              `yaml:"permanent" doc:"Like definite, for an error that a retry would repeat."`
	Hints         []hintSpec          `yaml:"hints" doc:"Explanations to add to error replies."`
	Leader        *leaderSpec         `yaml:"leader" doc:"The request that asks a node for its role."`
	Ready         *requestSpec        `yaml:"ready" doc:"A request that succeeds if a follower has caught up."`
	Space         *spaceSpec          `yaml:"space" doc:"The request that asks a running node for its space."`
	Connections   *int                `yaml:"connections" doc:"The maximum number of connections per node."`
	TLS           *tlsSpec            `yaml:"tls" doc:"Enables TLS for HTTP, gRPC and RESP."`
	Credentials   *credentialsSpec    `yaml:"credentials" doc:"The login for HTTP, gRPC and RESP."`
	Login         *loginSpec          `yaml:"login" doc:"The request that obtains a token for other requests."`
	Metrics       *metricsSpec        `yaml:"metrics" doc:"The server's Prometheus metrics, for the diagnosis."`

	Maintenance map[string][]stepSpec `yaml:"maintenance" doc:"Tasks for load.maintenance, such as a compaction."`

	Disclose discloseSpec `yaml:"disclose" doc:"What a comparison with another system states."`
}

type hintSpec struct {
	If   string `yaml:"if" doc:"True for the error replies that the hint explains."`
	Text string `yaml:"text" doc:"The cause or the fix, in a few words."`
}

type fileSpec struct {
	Path string `yaml:"path" doc:"The path within the node's directory."`
	Text string `yaml:"text" doc:"The content."`
	Once bool   `yaml:"once" doc:"Keeps an existing file, for servers that rewrite it."`
}

type requestSpec struct {
	HTTP    string            `yaml:"http" doc:"An HTTP method and path, such as GET /status."`
	GRPC    string            `yaml:"grpc" doc:"A unary gRPC method, such as etcdserverpb.KV/Put."`
	Body    string            `yaml:"body" doc:"The HTTP body, or the gRPC message as JSON."`
	Headers map[string]string `yaml:"headers" doc:"HTTP headers or gRPC metadata."`
	RESP    commandSpec       `yaml:"resp" doc:"A command of the Redis protocol."`
	Run     commandSpec       `yaml:"run" doc:"A command to run."`
	Message string            `yaml:"message" doc:"The type of a message to the client process."`
	Port    string            `yaml:"port" doc:"The name of the port. The default is the first one."`
	OK      string            `yaml:"ok" doc:"A condition that a successful reply meets."`
}

type thenSpec struct {
	requestSpec `yaml:",inline"`

	If string `yaml:"if" doc:"The request is sent only if this condition is true."`
}

type stepSpec struct {
	requestSpec `yaml:",inline"`

	If      string            `yaml:"if" doc:"The request is sent only if this condition is true."`
	For     string            `yaml:"for" choice:"lower" doc:"The nodes: first, others, each or (maintenance) leader."`
	To      string            `yaml:"to" choice:"first" doc:"With first, the request goes to the first node instead."`
	Timeout string            `yaml:"timeout" doc:"How long to retry. The default is the time limit of the start."`
	Capture map[string]string `yaml:"capture" doc:"Parts of the reply that become placeholders, by name."`
}

type loginSpec struct {
	requestSpec `yaml:",inline"`

	Capture map[string]string `yaml:"capture" doc:"Parts of the reply that become placeholders, by name."`
	Expired string            `yaml:"expired" doc:"True for another request's reply that means: log in again."`
}

type writeSpec struct {
	requestSpec `yaml:",inline"`

	Then []thenSpec `yaml:"then" doc:"Requests that must also succeed."`
}

type readSpec struct {
	requestSpec `yaml:",inline"`

	Then    []thenSpec `yaml:"then" doc:"Requests that must also succeed."`
	Value   string     `yaml:"value" doc:"The value in the reply. The default is the body."`
	Missing string     `yaml:"missing" doc:"True for a reply that means: no such key."`
}

type casSpec struct {
	requestSpec `yaml:",inline"`

	Then    []thenSpec `yaml:"then" doc:"Requests that must also succeed."`
	Swapped string     `yaml:"swapped" doc:"True for a reply that means: the value was replaced."`
}

type leaderSpec struct {
	requestSpec `yaml:",inline"`

	Leads    string `yaml:"leads" doc:"True if the node leads. The default is that the request succeeds."`
	Follows  string `yaml:"follows" doc:"True if a node that does not lead is a working follower."`
	CaughtUp string `yaml:"caught_up" doc:"True if a follower has caught up. leader.NAME is from the leader's reply."`
}

type tlsSpec struct {
	CA         string `yaml:"ca" doc:"A PEM file with the trusted certificates. The default is the system's."`
	Cert       string `yaml:"cert" doc:"A PEM file with the client certificate."`
	Key        string `yaml:"key" doc:"A PEM file with the client's private key."`
	ServerName string `yaml:"server_name" doc:"The name to expect in the server's certificate."`
}

type credentialsSpec struct {
	User         string `yaml:"user" doc:"The user name."`
	PasswordEnv  string `yaml:"password_env" doc:"The environment variable with the password or token."`
	PasswordFile string `yaml:"password_file" doc:"The file with the password or token."`
}

// commandSpec is a command: one line that is split at spaces, or a list of arguments.
type commandSpec struct {
	line string
	list []string
	node *yaml.Node // of line
}

func (c commandSpec) given() bool { return c.line != "" || c.list != nil }

// UnmarshalYAML implements yaml.Unmarshaler.
func (c *commandSpec) UnmarshalYAML(node *yaml.Node) (err error) {
	if node.Kind == yaml.SequenceNode {
		c.list, err = scalars(node)
		return err
	}
	c.node = node
	c.line, err = scalar(node)
	return err
}

// comment matches a quoted string, or else a comment, which is then the first or the second group.
var comment = regexp.MustCompile(`(?m)"[^"]*"|'[^']*'|^[ \t]*(#.*)|[ \t](#[ \t-].*)`)

// withoutComments returns the line without the comments of a command of several lines, which YAML treats as text. It
// needs the source, because YAML has already joined the lines of the command.
func (c commandSpec) withoutComments(doc *textfile.Document) string {
	if !strings.Contains(c.line, "#") {
		return c.line
	}

	start, end := doc.Span(c.node)
	source := string(doc.Text[start:end])
	if !strings.Contains(source, "\n") {
		return c.line
	}
	if c.node.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0 {
		source = source[1 : len(source)-1]
	}

	parts := strings.SplitAfter(c.line, "#")
	for _, at := range comment.FindAllStringSubmatchIndex(source, -1) {
		from := max(at[2], at[4])
		if from < 0 {
			continue
		}
		i := strings.Count(source[:from], "#")
		pieces := strings.SplitAfter(source[from:at[1]], "#")
		if last := i + len(pieces) - 1; last < len(parts) {
			parts[i] = strings.TrimSuffix(parts[i], "#")
			clear(parts[i+1 : last])
			end := strings.TrimRight(pieces[len(pieces)-1], " \t")
			parts[last] = strings.TrimPrefix(parts[last], end)
		}
	}

	return strings.Join(parts, "")
}

// variable is a default value, or a mapping with the default and the allowed values.
type variable struct {
	value string
	oneOf []string
}

// UnmarshalYAML implements yaml.Unmarshaler.
func (v *variable) UnmarshalYAML(node *yaml.Node) (err error) {
	if node.Kind != yaml.MappingNode {
		v.value, err = scalar(node)
		return err
	}

	for entry := range slices.Chunk(node.Content, 2) {
		value := textfile.Resolve(entry[1])
		switch key := entry[0]; {
		case key.Value == "default":
			v.value, err = scalar(value)
		case key.Value == "one_of" && value.Kind == yaml.SequenceNode:
			v.oneOf, err = scalars(value)
		default:
			err = &textfile.Error{
				Line: key.Line,
				Err:  fmt.Errorf("key %.40q, want default, or one_of with a list", key.Value),
			}
		}
		if err != nil {
			return err
		}
	}

	return nil
}

// scalar returns a value as it was written, so that 2.10 does not become 2.1.
func scalar(node *yaml.Node) (string, error) {
	if node.Kind != yaml.ScalarNode || node.ShortTag() == "!!null" {
		err := fmt.Errorf("%s, want text or a number", textfile.Describe(node))
		return "", &textfile.Error{Line: node.Line, Err: err}
	}
	return node.Value, nil
}

func scalars(list *yaml.Node) (values []string, err error) {
	values = make([]string, len(list.Content))
	for i, item := range list.Content {
		if values[i], err = scalar(textfile.Resolve(item)); err != nil {
			return nil, err
		}
	}
	return values, nil
}
