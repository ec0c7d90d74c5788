package diagnosis

import "fmt"

// heavyWritesMin is the rate, in bytes of commands per second, from which the cluster's own writes can saturate a disk.
const heavyWritesMin = 16e6

const writeVolumeAdvice = "The disk's write bandwidth may be the limit, because a node writes each value several " +
	"times. With the Pebble log, switch to log=segments (log_storage: segments), which saves one of these writes. " +
	"Otherwise compress the values, or give each node a faster disk of its own."

// noteWriteVolume adds the volume of the writes to the causes that it can explain.
func (d *Diagnosis) noteWriteVolume(recordings []Recording) {
	var sustained, peak float64 // bytes per second, without and with the recordings beyond the limit
	for i := range recordings {
		r := &recordings[i]
		for _, l := range r.Links {
			rate := float64(l.Offered) * 1e6 / float64(r.length())
			peak = max(peak, rate)
			if !r.Limit {
				sustained = max(sustained, rate)
			}
		}
	}

	for _, f := range d.Findings {
		rate := sustained
		if f.Metric == Throughput || rate == 0 {
			rate = peak
		}

		for i := range f.Causes {
			c := &f.Causes[i]
			if rate >= heavyWritesMin && (c.Code == Disk || c.Code == Compaction) {
				c.heavyWrites = true
				c.Evidence += fmt.Sprintf(" Each node appends %s/s to its log.", formatBytes(rate))
			}
		}
	}
}
