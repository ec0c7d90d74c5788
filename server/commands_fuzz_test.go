package server

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	transportmem "github.com/raftmark/raftmark/transport/mem"
)

// FuzzClient sends arbitrary bytes to the client port of a single-node cluster. Every reply must be valid RESP, the
// node must close the connection after the client's EOF, and it must still serve other clients.
func FuzzClient(f *testing.F) {
	for _, seedInput := range []string{
		"PING\r\n", "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n",
		"SET k 1 NX GET\r\nINCR k\r\nCAS k 2 3\r\nMGET k l\r\nEXISTS k k\r\nDEL k\r\n",
		"HELLO 3 SETNAME me\r\nCLIENT GETNAME\r\nCLIENT ID\r\nCLIENT SETINFO a b\r\n",
		"CLUSTER SLOTS\r\nCLUSTER SHARDS\r\nCLUSTER NODES\r\nCLUSTER INFO\r\nCLUSTER KEYSLOT {a}b\r\nCLUSTER MYID\r\n",
		"INFO\r\nROLE\r\nCONFIG GET save appendonly\r\nCOMMAND COUNT\r\nCOMMAND DOCS\r\nECHO hi\r\nSELECT 0\r\n",
		"COMMAND\r\nCOMMAND INFO get x\r\nCOMMAND LIST\r\nCOMMAND GETKEYS SESSION DO 1 1 1 MGET a b\r\n",
		"SESSION OPEN\r\nSESSION 1 1 1 SET k v\r\nSESSION 1 2 1 INCR k\r\nSESSION 99 1 1 GET k\r\n",
		"READONLY\r\nGET k\r\nREADWRITE\r\nGET k\r\nQUIT\r\nPING\r\n", "*1\r\n$9223372036854775807\r\n",
		"POST / HTTP/1.1\r\n",
		"MULTI\r\nSET k v\r\nMULTI\r\nWATCH k\r\nEXEC\r\nEXEC\r\nMULTI\r\nDISCARD\r\nWATCH k\r\nUNWATCH\r\n",
		"SET k v EX 10\r\nSET k v NX XX\r\nSET\r\nGET\r\nMGET\r\nHELLO 9\r\nSELECT 1\r\n\r\n*0\r\n*-1\r\n",
	} {
		f.Add([]byte(seedInput))
	}

	address := startInMemory(f)
	f.Fuzz(func(t *testing.T, requests []byte) {
		c := dialFuzz(t, address)
		defer func() { _ = c.Close() }()
		go func() {
			_, _ = c.Write(requests) // the node may close the connection first
			_ = c.(*net.TCPConn).CloseWrite()
		}()
		replies := bufio.NewReader(c)
		for {
			err := skipReply(replies, 0)
			if errors.Is(err, io.EOF) || isReset(err) {
				break
			}
			if err != nil {
				t.Fatalf("after %.200q: %v", requests, err)
			}
		}

		otherClient := dialFuzz(t, address)
		defer func() { _ = otherClient.Close() }()
		if _, err := io.WriteString(otherClient, "PING\r\n"); err != nil {
			t.Fatal(err)
		}
		if line, err := bufio.NewReader(otherClient).ReadString('\n'); line != "+PONG\r\n" {
			t.Fatalf("PING from another client: got %q, %v after %.200q", line, err, requests)
		}
	})
}

// isReset reports whether the node reset the connection, which happens if the node closes it with unread input.
func isReset(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && !op.Timeout()
}

func dialFuzz(t *testing.T, address string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.SetDeadline(time.Now().Add(waitLimit)); err != nil {
		t.Fatal(err)
	}
	return c
}

// startInMemory starts an in-memory single-node cluster, and returns its client address.
func startInMemory(f testing.TB) string { return startWithPassword(f, "").ClientAddr() }

// startWithPassword starts an in-memory single-node cluster, with the passwords in a file unless its name is empty.
func startWithPassword(f testing.TB, passwordFile string) *Node {
	f.Helper()
	link, err := transportmem.NewNetwork().Transport(
		transport.Options{Self: 1, Cluster: "test", Peers: map[raft.NodeID]string{1: "127.0.0.1:1"}})
	if err != nil {
		f.Fatal(err)
	}

	clients, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.Fatal(err)
	}

	peers := map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:1", Client: clients.Addr().String()}}
	node, err := Start(Config{
		Cluster:        "test",
		Node:           1,
		DataDir:        f.TempDir(),
		Peers:          peers,
		Transport:      TransportMem,
		PeerTransport:  link,
		LogStorage:     StorageMem,
		Machine:        MachineMem,
		ClientListener: clients,
		PasswordFile:   passwordFile,
	})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = node.Abort() })

	for deadline := time.Now().Add(waitLimit); !node.Status().Ready; time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.Fatal("the node is not ready")
		}
	}
	return node
}

// skipReply reads one reply and checks its syntax, without using package resp.
func skipReply(r *bufio.Reader, depth int) error {
	line, err := r.ReadString('\n')
	if err != nil {
		if line != "" && errors.Is(err, io.EOF) {
			return fmt.Errorf("reply truncated after %.60q", line)
		}
		return err
	}
	if !strings.HasSuffix(line, "\r\n") || len(line) < 3 || depth > 8 {
		return fmt.Errorf("%.60q is not a valid reply", line)
	}

	body := line[1 : len(line)-2]
	switch line[0] {
	case '+', '-':
		if strings.ContainsAny(body, "\r\n") {
			return fmt.Errorf("%.60q contains a line break", line)
		}
		return nil
	case '_':
		return nil
	}

	n, err := strconv.Atoi(body)
	if err != nil {
		return fmt.Errorf("%.60q is not a valid reply", line)
	}

	switch {
	case line[0] == ':' || n == -1:
		return nil
	case line[0] == '$' && n >= 0:
		text := make([]byte, n+2)
		if _, err := io.ReadFull(r, text); err != nil || !bytes.HasSuffix(text, []byte("\r\n")) {
			return fmt.Errorf("bulk string of %d bytes is truncated: %w", n, errors.Join(err, io.ErrUnexpectedEOF))
		}
		return nil
	case (line[0] == '*' || line[0] == '%' || line[0] == '~') && n >= 0:
		if line[0] == '%' {
			n *= 2
		}
		for range n {
			if err := skipReply(r, depth+1); err != nil {
				return fmt.Errorf("element of an array of %d: %w", n, errors.Join(err, io.ErrUnexpectedEOF))
			}
		}
		return nil
	}
	return fmt.Errorf("%.60q is not a valid reply", line)
}
