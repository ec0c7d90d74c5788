//go:build linux

package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	pipelineMax      = 1024 // at this many pending replies, a connection stops reading
	argumentBytesMax = 1 << 20
)

type command struct {
	name, key, value string
	http             bool
}

type reply struct {
	entry
	text string
	due  time.Duration
	slot []byte // the entry's place in the record file
}

// save does nothing for a probe, which has no slot, or if the file is full, which readRecord reports.
func (r *reply) save() { _, _ = binary.Encode(r.slot, binary.NativeEndian, &r.entry) }

// setReplied avoids the reflection of save, whose time would count as raftmark's error.
func (r *reply) setReplied(at time.Duration) {
	_, _ = binary.Encode(r.slot, binary.NativeEndian, int64(at))
}

type connection struct {
	server   *server
	id, node int32
	socket   net.Conn
	raw      syscall.RawConn
	timerFD  int           // a timerfd, because the Go runtime's timers can be a millisecond late
	arrived  time.Duration // when the kernel received the bytes of the last Read
}

func acceptConnection(listener net.Listener, s *server, node int32) (*connection, error) {
	socket, err := listener.Accept()
	if err != nil {
		return nil, err
	}
	raw, err := socket.(*net.TCPConn).SyscallConn()
	if err != nil {
		return nil, err
	}

	controlErr := raw.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1)
	})
	timerFD, timerErr := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK)
	c := &connection{server: s, node: node, socket: socket, raw: raw, timerFD: timerFD}
	return c, errors.Join(err, controlErr, timerErr)
}

// Read reads from the socket, and sets c.arrived.
func (c *connection) Read(p []byte) (n int, err error) {
	var control [64]byte
	var controlBytes int
	pollErr := c.raw.Read(func(fd uintptr) bool {
		n, controlBytes, _, _, err = unix.Recvmsg(int(fd), p, control[:], 0)
		return !errors.Is(err, unix.EAGAIN)
	})
	if pollErr != nil || err != nil || n == 0 {
		return 0, io.EOF
	}

	now := time.Now()
	c.arrived = now.Sub(c.server.started)
	if controlBytes > 0 { // the timestamp is on the wall clock, so only its age is used
		var stamp unix.Timespec
		_, err = binary.Decode(control[unix.CmsgLen(0):], binary.NativeEndian, &stamp)
		c.arrived -= now.Sub(time.Unix(stamp.Unix()))
	}
	return n, err
}

func (c *connection) serve() {
	replies := make(chan *reply, pipelineMax)
	defer close(replies)
	go c.sendReplies(replies)

	in := bufio.NewReader(c)
	for {
		request, err := readCommand(in)
		if err != nil {
			return
		}

		paused := &c.server.paused[c.node]
		paused.RLock()
		r := c.server.execute(request, entry{Arrived: c.arrived, Connection: c.id, Node: c.node})
		paused.RUnlock()

		if request.http {
			r.text = asHTTP(r.text)
		}
		replies <- &r
	}
}

func (c *connection) sendReplies(replies <-chan *reply) {
	timer := os.NewFile(uintptr(c.timerFD), "timer")
	defer func() { _ = errors.Join(timer.Close(), c.socket.Close()) }()

	var latestDue time.Duration
	for r := range replies {
		wait := r.due - c.server.now()
		if wait > 0 { // neither call can fail on an open timerfd
			_ = unix.TimerfdSettime(c.timerFD, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(wait))}, nil)
			_, _ = timer.Read(make([]byte, 8))
		}

		latestDue = max(latestDue, r.due)
		r.Held = latestDue - r.due
		r.save()
		r.setReplied(c.server.now()) // before the client can see the reply and kill the server
		if _, err := io.WriteString(c.socket, r.text); err != nil {
			r.setReplied(0)
		}
	}
}

// readCommand reads a RESP command of up to three words, or an HTTP request for /COMMAND/KEY whose body is the value.
func readCommand(in *bufio.Reader) (command, error) {
	first, err := in.Peek(1)
	if err != nil {
		return command{}, err
	}
	if first[0] != '*' {
		request, err := http.ReadRequest(in)
		if err != nil {
			return command{}, err
		}
		name, key, _ := strings.Cut(strings.TrimPrefix(request.URL.Path, "/"), "/")
		value, err := io.ReadAll(io.LimitReader(request.Body, argumentBytesMax))
		return command{name: name, key: key, value: string(value), http: true}, err
	}

	var words [3]string
	var count, size uint
	if _, err := fmt.Fscanf(in, "*%d\n", &count); err != nil || count > uint(len(words)) {
		return command{}, errors.New("read a command: invalid number of words")
	}
	for i := range count {
		if _, err := fmt.Fscanf(in, "$%d\n", &size); err != nil || size > argumentBytesMax {
			return command{}, errors.New("read a command: invalid length of a word")
		}
		word := make([]byte, size+2)
		if _, err := io.ReadFull(in, word); err != nil {
			return command{}, err
		}
		words[i] = string(word[:size])
	}
	return command{name: strings.ToUpper(words[0]), key: words[1], value: words[2]}, nil
}

// asHTTP translates a RESP reply.
func asHTTP(text string) string {
	head, body, _ := strings.Cut(strings.TrimSuffix(text, "\r\n"), "\r\n")
	status := "200 OK"
	if head == "$-1" {
		status = "404 Not Found"
	} else if head[0] == '-' {
		status = "503 Service Unavailable"
	}
	return fmt.Sprintf("HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s", status, len(body), body)
}
