package resptest

import (
	"bytes"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/redcon"
)

// Server limits. A request above requestBytesMax closes the connection, and new keys beyond keysMax are rejected.
const (
	requestBytesMax = 64 << 20
	keysMax         = 1 << 20
)

// Request is a received command. Its byte slices are valid only until the [Answer] handler returns.
type Request struct {
	Name []byte // command name, such as SET or GET
	Args [][]byte
}

// Answer is a request handler that returns the encoded reply. If it returns an empty slice, the server sends no reply.
// If it returns nil, the server sends the default reply.
type Answer func(Request) []byte

// Server is a running server. Its methods may be called from any goroutine.
type Server struct {
	listener
	answer atomic.Pointer[Answer]
	served atomic.Int64

	stall sync.RWMutex // write-locked during a stall

	data  sync.Mutex
	store map[string][]byte
}

// Start listens on a free port of 127.0.0.1.
func Start() (*Server, error) { return StartAt("127.0.0.1:0") }

// StartAt listens on addr, for example to simulate a restart.
func StartAt(addr string) (*Server, error) {
	s := &Server{store: map[string][]byte{}}
	if err := s.listen(addr, s.serve); err != nil {
		return nil, err
	}
	return s, nil
}

// Answer sets the handler for further requests. nil restores the default.
func (s *Server) Answer(answer Answer) {
	if answer == nil {
		s.answer.Store(nil)
		return
	}
	s.answer.Store(&answer)
}

// StallFor pauses all replies for d and then returns. Requests that arrive meanwhile are answered afterwards.
func (s *Server) StallFor(d time.Duration) {
	s.stall.Lock()
	defer s.stall.Unlock()
	time.Sleep(d)
}

// Served returns how many requests were answered.
func (s *Server) Served() int64 { return s.served.Load() }

// Value returns the value stored under key.
func (s *Server) Value(key string) (value []byte, ok bool) {
	s.data.Lock()
	defer s.data.Unlock()
	value, ok = s.store[key]
	return value, ok
}

// Put stores value under key without a client request. A nil value deletes the key.
func (s *Server) Put(key string, value []byte) {
	s.data.Lock()
	defer s.data.Unlock()
	if value == nil {
		delete(s.store, key)
		return
	}
	s.store[key] = value
}

// serve handles one connection. It answers all requests received in one read with a single write.
func (s *Server) serve(sock net.Conn) {
	buf := make([]byte, 64<<10)
	var out []byte
	var args [][]byte
	end := 0
	for {
		n, err := sock.Read(buf[end:])
		if err != nil {
			return
		}
		end += n
		s.stall.RLock()
		rest := buf[:end]
		out = out[:0]

		for len(rest) > 0 {
			var complete bool
			complete, args, _, rest, err = redcon.ReadNextCommand(rest, args)
			if err != nil {
				s.stall.RUnlock()
				return
			}
			if !complete {
				break
			}
			out = s.reply(out, args)
		}
		s.stall.RUnlock()

		if _, err := sock.Write(out); err != nil {
			return
		}

		end = copy(buf, rest)
		if end == len(buf) {
			if len(buf) >= requestBytesMax {
				return
			}
			buf = append(buf, make([]byte, len(buf))...)
		}
	}
}

func (s *Server) reply(out []byte, args [][]byte) []byte {
	s.served.Add(1)
	if len(args) == 0 {
		return out
	}
	if answer := s.answer.Load(); answer != nil {
		if reply := (*answer)(Request{Name: args[0], Args: args[1:]}); reply != nil {
			return append(out, reply...)
		}
	}

	s.data.Lock()
	defer s.data.Unlock()

	switch {
	case string(args[0]) == "SET" && len(args) == 3:
		old, known := s.store[string(args[1])]
		if !known && len(s.store) >= keysMax {
			return redcon.AppendError(out, "OOM too many keys")
		}
		s.store[string(args[1])] = append(old[:0], args[2]...)
		return redcon.AppendOK(out)
	case string(args[0]) == "GET" && len(args) == 2:
		value, ok := s.store[string(args[1])]
		if !ok {
			return redcon.AppendNull(out)
		}
		return redcon.AppendBulk(out, value)
	case string(args[0]) == "INFO":
		return redcon.AppendBulkString(out, "maxmemory:0\r\n")
	case string(args[0]) == "INCR" && len(args) == 2:
		return s.count(out, string(args[1]))
	case string(args[0]) == "CAS" && len(args) == 4:
		value, ok := s.store[string(args[1])]
		if !ok || !bytes.Equal(value, args[2]) {
			return redcon.AppendInt(out, 0)
		}
		s.store[string(args[1])] = append(value[:0], args[3]...)
		return redcon.AppendInt(out, 1)
	default:
		return redcon.AppendError(out, "ERR not a command of this server")
	}
}

// count increments the number under key. The caller holds s.data.
func (s *Server) count(out []byte, key string) []byte {
	n := int64(0)
	if value, ok := s.store[key]; ok {
		var err error
		if n, err = strconv.ParseInt(string(value), 10, 64); err != nil {
			return redcon.AppendError(out, "ERR value is not an integer")
		}
	} else if len(s.store) >= keysMax {
		return redcon.AppendError(out, "OOM too many keys")
	}
	n++
	s.store[key] = strconv.AppendInt(nil, n, 10)
	return redcon.AppendInt(out, n)
}
