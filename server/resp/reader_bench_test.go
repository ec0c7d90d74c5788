package resp

import (
	"bytes"
	"fmt"
	"testing"
)

// BenchmarkReader parses SET requests with 16-byte keys, pipelined 64 at a time. One operation is one request.
func BenchmarkReader(b *testing.B) {
	for _, valueBytes := range []int{128, 4096} {
		b.Run(fmt.Sprintf("value=%d", valueBytes), func(b *testing.B) {
			request := fmt.Appendf(nil, "*3\r\n$3\r\nSET\r\n$16\r\n%016d\r\n$%d\r\n%s\r\n", 7, valueBytes,
				make([]byte, valueBytes))
			const pipelineDepth = 64
			stream := bytes.Repeat(request, pipelineDepth)
			src := bytes.NewReader(stream)
			r := newReader(src, Options{}.WithDefaults())
			b.SetBytes(int64(len(request)))
			b.ReportAllocs()
			requestCount := 0
			for b.Loop() {
				if requestCount%pipelineDepth == 0 {
					src.Reset(stream)
				}
				requestCount++
				if args, err := r.next(); err != nil || len(args) != 3 || len(args[2]) != valueBytes {
					b.Fatalf("got %d arguments and error %v, want the 3 arguments of the SET", len(args), err)
				}
			}
		})
	}
}
