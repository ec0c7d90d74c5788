package resp

import (
	"crypto/tls"
	"net"
	"testing"
	"testing/synctest"
)

// The pipe has no reader, so any write would block, and the bubble would report a deadlock.
func TestFlushLeavesTLSToTheWriterGoroutine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pipe, _ := net.Pipe()
		sock := tlsConn{tls.Client(pipe, &tls.Config{ServerName: "test"})}
		defer sock.Close()

		c := &conn{wake: make(chan struct{}, 1)}
		c.output.Store(newOutput(sock))
		c.Flush()
		if len(c.wake) != 1 {
			t.Error("the writer goroutine was not woken")
		}
	})
}
