package resp

import "time"

// Limits of a connection that has not logged in; see Options.RequireLogin.
const (
	// The limits of one request are those of Redis.
	anonymousArgsMax      = 10
	anonymousBulkBytesMax = 16 << 10
	// anonymousRequestsMax keeps the replies small, which would otherwise use up the memory for unread replies.
	anonymousRequestsMax = 128

	loginTimeoutDefault = 10 * time.Second
)

// LoggedIn reports whether the connection has logged in, or needs no login. Only the handler may call it.
func (c *Conn) LoggedIn() bool { return !c.anonymous }

// LogIn lifts the limits of Options.RequireLogin, from the next request on. Only the handler may call it.
func (c *Conn) LogIn() { c.anonymous = false }

// startLoginTimer closes the connection after LoginTimeout, if it needs a handshake or a login.
func (c *Conn) startLoginTimer() {
	if c.o.TLS != nil || c.o.RequireLogin {
		c.loginTimer = time.AfterFunc(c.o.LoginTimeout, c.abort)
	}
}

func (c *Conn) stopLoginTimer() {
	if c.loginTimer != nil {
		c.loginTimer.Stop()
	}
}

// serveLogin runs the TLS handshake, and serves the requests up to the login. If ok is false, no further request may be
// read, and ended is as for [Conn.serve].
func (c *Conn) serveLogin(r *reader) (ok, ended bool) {
	if secure, isTLS := c.net.(*tlsConn); isTLS {
		if err := secure.handshake(); err != nil {
			c.o.Logger.Debug("TLS handshake with a client failed", "client", c.RemoteAddr(), "err", err)
			return false, true
		}
	}

	r.anonymous = true
	for served := 0; c.anonymous; served++ {
		if served == anonymousRequestsMax {
			return false, false
		}
		more, ended := c.serveNext(r)
		if !more {
			return false, ended
		}
	}

	c.stopLoginTimer()
	r.anonymous = false
	return true, false
}
