package baseline

import (
	"bufio"
	"encoding/binary"
	"errors"
	"net"
	"sync"
)

// follower writes the leader's frames and acknowledges them once they are durable.
type follower struct {
	listener net.Listener
	disk     *disk
	work     sync.WaitGroup

	mu     sync.Mutex
	conn   net.Conn
	closed bool
}

// readBuffer is the size of a follower's read buffer.
const readBuffer = 256 << 10

func newFollower(open func(done func(uint64, error)) (*disk, error)) (*follower, error) {
	f := &follower{}
	var err error
	if f.disk, err = open(f.acknowledge); err != nil {
		return nil, err
	}
	if f.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		return nil, errors.Join(err, f.disk.close())
	}
	f.work.Go(f.serve)
	return f, nil
}

// serve accepts the leader's connection and receives its frames.
func (f *follower) serve() {
	conn, err := f.listener.Accept()
	if err != nil {
		return
	}

	f.mu.Lock()
	f.conn = conn
	if f.closed {
		_ = conn.Close()
	}
	f.mu.Unlock()

	for r := bufio.NewReaderSize(conn, readBuffer); ; {
		next := f.disk.spare.empty()
		if err := next.read(r); err != nil {
			_ = conn.Close() // signals the failure to the leader
			return
		}
		f.disk.write(next)
	}
}

// acknowledge tells the leader that the commands through sequence number upto are durable on this follower.
func (f *follower) acknowledge(upto uint64, err error) {
	f.mu.Lock()
	conn := f.conn
	f.mu.Unlock()
	if err != nil {
		_ = conn.Close()
		return
	}
	_, _ = conn.Write(binary.LittleEndian.AppendUint64(nil, upto)) // the leader detects a broken connection
}

func (f *follower) close() error {
	err := f.listener.Close()
	f.mu.Lock()
	f.closed = true
	if f.conn != nil {
		_ = f.conn.Close()
	}
	f.mu.Unlock()
	f.work.Wait()
	return errors.Join(err, f.disk.close())
}
