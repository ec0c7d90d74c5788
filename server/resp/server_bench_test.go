package resp

import (
	"fmt"
	"io"
	"net"
	"testing"
)

// BenchmarkServer sends requests over loopback, with and without pipelining, and reads the replies. One operation is
// one request.
func BenchmarkServer(b *testing.B) {
	for _, pipelineDepth := range []int{1, 64} {
		b.Run(fmt.Sprintf("pipelined=%d", pipelineDepth), func(b *testing.B) {
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				b.Fatal(err)
			}

			s, err := NewServer(l, newManualHandler(), Options{})
			if err != nil {
				b.Fatal(err)
			}
			defer s.Close()

			go func() { _ = s.Serve() }()
			c, err := net.Dial("tcp", s.Addr().String())
			if err != nil {
				b.Fatal(err)
			}
			defer func() { _ = c.Close() }()

			var requests, replies []byte
			for range pipelineDepth {
				requests = append(requests, "*2\r\n$4\r\nPING\r\n$4\r\nabcd\r\n"...)
				replies = append(replies, "+abcd\r\n"...)
			}

			b.ReportAllocs()
			for n := 0; b.Loop(); n++ {
				if n%pipelineDepth != 0 {
					continue
				}
				if _, err := c.Write(requests); err != nil {
					b.Fatal(err)
				}
				if _, err := io.ReadFull(c, replies); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
