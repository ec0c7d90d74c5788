package resp

import (
	"errors"
	"io"
)

// read parses and hands out requests until the stream ends, or this side has ended it.
func (c *Conn) read() {
	defer close(c.readEnded)
	ended := c.serve()
	c.drain()
	if !ended {
		c.discard()
	}
}

// serve reports whether the client has ended the stream.
func (c *Conn) serve() (ended bool) {
	r := newReader(c.net, c.o)
	for {
		args, err := r.next()
		if err == nil {
			c.handler.Serve(c, args)
		} else if goesOn := c.refuse(err); !goesOn {
			return !errors.As(err, new(protocolError))
		}
		if c.ended() {
			return false
		}
	}
}

// refuse answers what the reader could not take, and reports whether there may be more to read.
func (c *Conn) refuse(err error) bool {
	switch {
	case errors.As(err, new(tooLargeError)):
		c.ReplyError("ERR " + err.Error() + notExecuted)
		return true
	case errors.As(err, new(protocolError)):
		c.ReplyError("ERR " + err.Error())
	default:
		c.o.Logger.Debug("client connection ended", "client", c.RemoteAddr(), "err", err)
	}
	return false
}

// discard throws away what still comes, so that a client that writes all before it reads gets to reading.
func (c *Conn) discard() {
	c.mu.Lock()
	c.linger()
	shut := c.shut
	c.mu.Unlock()
	if !shut {
		_, _ = io.Copy(io.Discard, c.net)
	}
}
