package pebble

import (
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/storage"
)

// arm is one configuration of the log that the tuning benchmark measures. Most arms disable or replace one tuning (a
// performance optimization).
type arm struct {
	name string
	// The functions options and disk, if set, modify the default options and the file system.
	options func(*storage.Options)
	disk    func(*countingFS)
	// tune returns the log's tuning settings, and a cleanup function to call after the log is closed.
	tune func() (tuning, func())
	// mode selects how the benchmark issues appends and waits for them.
	mode driveMode
}

// engineArm returns an arm that changes Pebble's options.
func engineArm(name string, change func(*pebble.Options)) arm {
	return arm{name: name, tune: func() (tuning, func()) { return tuning{engine: change}, func() {} }}
}

// tuningArm returns an arm that opens the log with the tuning t.
func tuningArm(name string, t tuning) arm {
	return arm{name: name, tune: func() (tuning, func()) { return t, func() {} }}
}

// memTableArm returns an arm with the given memtable size.
func memTableArm(name string, bytes int) arm {
	return arm{
		name: name,
		options: func(o *storage.Options) {
			o.MemTableBytes = bytes
			if o.WALPrimeBytes != storage.WALPrimeOff {
				o.WALPrimeBytes = 2 * bytes
			}
		},
	}
}

// disableWALPrefill turns off the prefilling (priming) of WAL files.
func disableWALPrefill(o *storage.Options) { o.WALPrimeBytes = storage.WALPrimeOff }

// defaultArm names the default configuration, which is the reference for all other arms. repeatArm measures the same
// configuration a second time, to estimate the noise (an A/A test).
const (
	defaultArm = "default"
	repeatArm  = "default, repeated"
)

// arms returns the two reference arms, followed by all other arms.
func arms() []arm {
	all := []arm{{name: defaultArm}, {name: repeatArm}}
	all = append(all, disabledTuningArms()...)
	all = append(all, syncArms()...)
	return append(all, rejectedArms()...)
}

// disabledTuningArms returns arms that each disable one tuning that is enabled by default.
func disabledTuningArms() []arm {
	return []arm{
		tuningArm("Pebble format 016 (old WAL format)", tuning{
			reopenOff: true,
			engine: func(o *pebble.Options) {
				o.FormatMajorVersion = pebble.FormatVirtualSSTables // the oldest format that supports log compaction
			},
		}),
		{name: "WALs not prefilled", options: disableWALPrefill},
		memTableArm("memtable 4 MiB", 4<<20),
		memTableArm("memtable 64 MiB", 64<<20),
		engineArm("SSTables compressed", func(o *pebble.Options) {
			o.ApplyCompressionSettings(func() pebble.DBCompressionSettings { return pebble.DBCompressionFastest })
		}),
		engineArm("Pebble's default L0 thresholds", func(o *pebble.Options) {
			o.L0CompactionThreshold = 4
			o.L0CompactionFileThreshold = 500
			o.L0StopWritesThreshold = 12
		}),
		// Pebble adds a second level once the base level exceeds this size.
		engineArm("Pebble's default base level size (64 MiB)", func(o *pebble.Options) { o.LBaseMaxBytes = 64 << 20 }),
		tuningArm("hard state and entries share SSTables", tuning{
			guardOff: true,
			engine: func(o *pebble.Options) {
				o.Experimental.SpanPolicyFunc = nil
			},
		}),
		// Compact does not delete obsolete entries from the memtable.
		tuningArm("compacted entries stay in the memtable", tuning{forgetOff: true}),
		tuningArm("flushes do not wait for compactions", tuning{filterOff: true}),
		tuningArm("no FailStopFS", tuning{failStopOff: true}),
		{
			name: "watermark synced continuously",
			options: func(o *storage.Options) {
				o.WatermarkSyncInterval = storage.WatermarkSyncAlways
			},
		},
		tuningArm("no watermark", tuning{watermarkOff: true}),
	}
}

// syncArms returns alternative ways to wait for a sync; see docs/adr/0012-batches-without-waiting.md.
func syncArms() []arm {
	return []arm{
		{name: "Apply(Sync)", tune: applyWithSync},
		{name: "LogData(Sync) on the waiting goroutine", tune: waiterSync},
		{name: "pipelined", mode: drivePipelined},
		// All queued batches are merged and applied with one sync.
		{name: "pipelined, one Apply(Sync) for all queued batches", mode: drivePipelined, tune: mergedApply},
		{name: "pipelined, LogData(Sync)", mode: drivePipelined, tune: logDataSync},
		{name: "pipelined, LogData(Sync) on the waiting goroutine", mode: drivePipelined, tune: waiterSync},
		{name: "pipelined, one append per entry", mode: drivePerEntry},
	}
}

// rejectedArms returns arms with settings that were evaluated but not adopted.
func rejectedArms() []arm {
	return []arm{
		engineArm("WALMinSyncInterval 500 µs", func(o *pebble.Options) {
			o.WALMinSyncInterval = func() time.Duration { return 500 * time.Microsecond }
		}),
		engineArm("WALBytesPerSync 1 MiB", func(o *pebble.Options) { o.WALBytesPerSync = 1 << 20 }),
		{name: "no fallocate", disk: func(f *countingFS) { f.preallocateOff = true }},
		{
			name:    "WALs not prefilled, no fallocate",
			options: disableWALPrefill,
			disk:    func(f *countingFS) { f.preallocateOff = true },
		},
		engineArm("2 memtables", func(o *pebble.Options) { o.MemTableStopWritesThreshold = 2 }),
		engineArm("6 memtables", func(o *pebble.Options) { o.MemTableStopWritesThreshold = 6 }),
		engineArm("no automatic compactions", func(o *pebble.Options) { o.DisableAutomaticCompactions = true }),
	}
}
