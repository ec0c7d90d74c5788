package tcp

import (
	"fmt"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/raft"
)

// directFrame is the state of writes that do not block. They need a connection without TLS and injected faults.
type directFrame struct {
	fd    syscall.RawConn  // nil if the connection does not qualify
	write func(fd uintptr) // writes once; a field, so that a call allocates nothing
	bytes []byte
	rest  []byte // of bytes, not written yet
}

func (o *outgoing) allowDirect() {
	if o.conn != net.Conn(o.raw) || o.raw.Conn != net.Conn(o.raw.raw) {
		return
	}
	d := &o.direct
	d.fd, _ = o.raw.raw.SyscallConn() // nil after an error
	d.write = func(fd uintptr) {
		if n, err := unix.Write(int(fd), d.rest); err == nil { // Flush meets any lasting error again
			d.rest = d.rest[n:]
			o.raw.all.sends.Add(1)
			o.raw.all.sendBytes.Add(uint64(n))
		}
	}
}

// TryWrite writes a frame with m as far as the socket takes it without blocking. It returns the size of the frame, or 0
// if the connection does not support this.
func (o *outgoing) TryWrite(m raft.Message) (bytes int, complete bool) {
	d := &o.direct
	if d.fd == nil {
		return 0, false
	}
	o.encoder.Reset()
	o.encoder.Add(&m)
	d.bytes = d.bytes[:0]
	for _, part := range o.encoder.Frame() {
		d.bytes = append(d.bytes, part...)
	}
	d.rest = d.bytes
	_ = d.fd.Control(d.write) // unlike Write, it ignores the deadline of an earlier frame
	return len(d.bytes), len(d.rest) == 0
}

// Flush writes what TryWrite has left.
func (o *outgoing) Flush() error {
	if err := o.allow(len(o.direct.rest)); err != nil {
		return err
	}
	if _, err := o.conn.Write(o.direct.rest); err != nil {
		return fmt.Errorf("write frame: %w", err)
	}
	return nil
}

// allow sets the deadline for a write of so many bytes.
func (o *outgoing) allow(bytes int) error {
	allowed := o.timeout + time.Duration(bytes)*time.Second/time.Duration(o.rate)
	if err := o.conn.SetWriteDeadline(time.Now().Add(allowed)); err != nil {
		return fmt.Errorf("set write deadline: %w", err)
	}
	return nil
}
