package loadgen

import (
	"fmt"
	"testing"
)

// BenchmarkWrite measures the CPU time to generate one write, including its key and value.
func BenchmarkWrite(b *testing.B) {
	for _, filler := range []Filler{FillerRandom, FillerText, FillerConstant} {
		for _, size := range []int{128, 4 << 10, 1 << 20} {
			b.Run(fmt.Sprintf("%s/%d", filler, size), func(b *testing.B) {
				s := newSource(Workload{Filler: filler, PayloadBytes: size}.withDefaults(1), 1)
				var op Op

				before := processTime(b)
				for ; b.Loop(); op.Seq++ {
					s.fill(&op)
				}
				b.ReportMetric(float64(processTime(b)-before)/float64(b.N), "cpu-ns/op")
			})
		}
	}
}
