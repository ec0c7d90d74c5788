package product

import (
	"cmp"
	"context"
	"io"
	"net"
	"path/filepath"
	"strconv"
	"time"
)

// Node is one of the places of a cluster.
type Node struct {
	ID    int    // from 1
	Dir   string // its folder, which outlives its processes; it is there
	Host  string // the address of its ports; "" is 127.0.0.1
	Ports []int
}

// IP returns the address of its ports, on which it listens and which all others know it by.
func (n Node) IP() string { return cmp.Or(n.Host, "127.0.0.1") }

// Path returns a path below the node's folder.
func (n Node) Path(elements ...string) string {
	return filepath.Join(append([]string{n.Dir}, elements...)...)
}

// Address returns host:port of one of its ports, from 0.
func (n Node) Address(port int) string { return net.JoinHostPort(n.IP(), strconv.Itoa(n.Ports[port])) }

// Ask connects to one of its ports, sends a question, and returns all that comes until the node hangs up.
func (n Node) Ask(ctx context.Context, port int, question string) (string, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", n.Address(port))
	if err != nil {
		return "", err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now()) })()
	if _, err := io.WriteString(conn, question); err != nil {
		return "", err
	}
	answer, err := io.ReadAll(conn)
	return string(answer), err
}
