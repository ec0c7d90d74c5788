package stored

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// sendCommands sends commands to a client port sequentially, and returns the last reply: the content of a bulk string,
// or else the reply line. An error reply becomes a Go error.
func sendCommands(address string, commands ...string) (reply string, err error) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()

	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		return "", err
	}
	r := bufio.NewReader(conn)

	for _, command := range commands {
		if _, err := io.WriteString(conn, command+"\r\n"); err != nil {
			return "", err
		}
		line, err := r.ReadString('\n')
		reply = strings.TrimRight(line, "\r\n")
		if err != nil || strings.HasPrefix(reply, "-") {
			return reply, fmt.Errorf("%.80s: %q, %w", command, reply, err)
		}
		size, isBulkString := strings.CutPrefix(reply, "$")
		if n, err := strconv.Atoi(size); isBulkString && err == nil && n >= 0 {
			text := make([]byte, n+len("\r\n"))
			if _, err := io.ReadFull(r, text); err != nil {
				return "", err
			}
			reply = string(text[:n])
		}
	}
	return reply, nil
}

// nodeStatus has the fields of /status that these tests use.
type nodeStatus struct {
	Ready bool `json:"ready"`
	Raft  struct {
		Role       string `json:"role"`
		FirstIndex uint64 `json:"first_index"`
	} `json:"raft"`
	Hash      string `json:"state_hash"`
	ClusterID string `json:"cluster_id"`
}

// statusOf returns the status of the node at the admin address, or the zero value if the node does not respond.
func statusOf(address string) (s nodeStatus) {
	response, err := http.Get("http://" + address + "/status?hash=1")
	if err != nil {
		return s
	}
	defer func() { _ = response.Body.Close() }()
	if err := json.NewDecoder(response.Body).Decode(&s); err != nil {
		return nodeStatus{}
	}
	return s
}
