package server

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// redisCommandInfo is the COMMAND INFO output of Redis 7.0.15: arity, flags, first key, last key, step and key flags.
// Redis has no CAS or SESSION command.
var redisCommandInfo = map[string]string{
	"get":             "2 [readonly fast] 1 1 1 [RO access]",
	"set":             "-3 [write denyoom] 1 1 1 [RW access update variable_flags]",
	"incr":            "2 [write denyoom fast] 1 1 1 [RW access update]",
	"incrby":          "3 [write denyoom fast] 1 1 1 [RW access update]",
	"del":             "-2 [write] 1 -1 1 [RM delete]",
	"exists":          "-2 [readonly fast] 1 -1 1 [RO]",
	"mget":            "-2 [readonly fast] 1 -1 1 [RO access]",
	"ping":            "-1 [fast] 0 0 0 []",
	"echo":            "2 [loading stale fast] 0 0 0 []",
	"hello":           "-1 [noscript loading stale fast no_auth allow_busy] 0 0 0 []",
	"quit":            "-1 [noscript loading stale fast no_auth allow_busy] 0 0 0 []",
	"select":          "2 [loading stale fast] 0 0 0 []",
	"readonly":        "1 [loading stale fast] 0 0 0 []",
	"readwrite":       "1 [loading stale fast] 0 0 0 []",
	"info":            "-1 [loading stale] 0 0 0 []",
	"role":            "1 [noscript loading stale fast] 0 0 0 []",
	"client":          "-2 [] 0 0 0 []",
	"client|setname":  "3 [noscript loading stale] 0 0 0 []",
	"config|get":      "-3 [admin noscript loading stale] 0 0 0 []",
	"command":         "-1 [loading stale] 0 0 0 []",
	"command|count":   "2 [loading stale] 0 0 0 []",
	"multi":           "1 [noscript loading stale fast allow_busy] 0 0 0 []",
	"exec":            "1 [noscript loading stale skip_slowlog] 0 0 0 []",
	"discard":         "1 [noscript loading stale fast allow_busy] 0 0 0 []",
	"watch":           "-2 [noscript loading stale fast allow_busy] 1 -1 1 [RO]",
	"cluster":         "-2 [] 0 0 0 []",
	"cluster|slots":   "2 [stale] 0 0 0 []",
	"cluster|keyslot": "3 [stale] 0 0 0 []",
}

func TestCommandTableMatchesRedis(t *testing.T) {
	nodes := startCluster(t, 1, nil)
	c := dial(t, nodes[1].ClientAddr())
	for _, hello := range []string{"HELLO 2", "HELLO 3"} {
		queryInline(t, c, hello)
		for name, want := range redisCommandInfo {
			row := queryInline(t, c, "COMMAND INFO "+strings.ToUpper(name)).([]any)[0].([]any)
			keyFlags := []any{}
			if specs := row[8].([]any); len(specs) > 0 {
				keyFlags = specs[0].([]any)[1].([]any)
			}
			if got := fmt.Sprint(row[1], row[2], row[3], row[4], row[5], keyFlags); got != want || row[0] != name {
				t.Errorf("%s, %s: got %v %s, want %s", hello, name, row[0], got, want)
			}
		}
	}
}

// COMMAND lists exactly the commands that the node serves.
func TestCommandListsTheServedCommands(t *testing.T) {
	nodes := startCluster(t, 1, nil)
	c := dial(t, nodes[1].ClientAddr())
	commandInfos := queryInline(t, c, "COMMAND").([]any)
	if count := queryInline(t, c, "COMMAND COUNT"); count != len(commandInfos) || len(commandInfos) == 0 {
		t.Errorf("COMMAND COUNT: got %v, want %d", count, len(commandInfos))
	}

	for _, info := range commandInfos {
		row := info.([]any)
		if row[1] == -1 { // accepts any number of arguments
			continue
		}
		want := fmt.Sprintf("-ERR wrong number of arguments for '%v' command", row[0])
		if got := queryInline(t, c, row[0].(string)+strings.Repeat(" x", 9*min(1, max(0, row[1].(int))))); got != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}

	names := queryInline(t, c, "COMMAND LIST").([]any)
	if !slices.Contains(names, any("cluster|slots")) || !slices.Contains(names, any("get")) {
		t.Errorf("COMMAND LIST: got %v", names)
	}

	for command, want := range map[string]string{
		"COMMAND INFO nosuch get|x":                "[<nil> <nil>]",
		"COMMAND LIST FILTERBY PATTERN *get":       "[get mget config|get]",
		"COMMAND LIST FILTERBY ACLCAT read":        "[]",
		"COMMAND LIST BY x":                        "-ERR syntax error",
		"COMMAND GETKEYS SET a b":                  "[a]",
		"COMMAND GETKEYS MGET a b c":               "[a b c]",
		"COMMAND GETKEYS SESSION DO 1 2 1 DEL a b": "[a b]",
		"COMMAND GETKEYS CLUSTER SLOTS":            "-ERR The command has no key arguments",
		"CLIENT SETNAME":                           "-ERR wrong number of arguments for 'client|setname' command",
		"COMMAND GETKEYS SET a":                    "-ERR Invalid number of arguments specified for command",
		"COMMAND GETKEYS NOSUCH a":                 "-ERR Invalid command specified",
		"COMMAND DOCS nosuch echo":                 "[echo [summary Returns the argument group connection]]",
	} {
		if got := fmt.Sprint(queryInline(t, c, command)); got != want {
			t.Errorf("%s: got %s, want %s", command, got, want)
		}
	}
}

// queryInline sends an inline command, and returns its reply as an int, nil, a list or a string. An error reply is a
// string that starts with "-".
func queryInline(t *testing.T, c *conn, command string) any {
	t.Helper()
	c.sendLines(command)
	reply, err := readReply(c.r)
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return reply
}

// readReply reads a RESP2 or RESP3 reply. It returns a map as a flat list of keys and values.
func readReply(r *bufio.Reader) (any, error) {
	line, err := r.ReadString('\n')
	if err != nil || len(line) < 3 {
		return nil, fmt.Errorf("%q: %w", line, err)
	}

	kind := line[0]
	body := strings.TrimRight(line[1:], "\r\n")
	n, _ := strconv.Atoi(body)
	switch {
	case kind == '-':
		return line[:len(line)-2], nil
	case kind == '+':
		return body, nil
	case kind == ':':
		return n, nil
	case kind == '_' || n < 0:
		return nil, nil
	case kind == '$':
		text := make([]byte, n+2)
		_, err := io.ReadFull(r, text)
		return string(text[:n]), err
	case kind == '%':
		n *= 2
	}

	list := make([]any, n)
	for i := range list {
		if list[i], err = readReply(r); err != nil {
			return nil, err
		}
	}
	return list, nil
}
