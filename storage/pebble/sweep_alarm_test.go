package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/storagetest"
	"github.com/raftmark/raftmark/storage/sweep"
)

// TestSweepNoFalseAlarm crashes a log many times without corrupting it. The watermark (a file that records how far the
// log is durable) must never cause the log to report lost entries.
func TestSweepNoFalseAlarm(t *testing.T) {
	need.FullSuite(t)
	s := sweep.Start(t, "log: no false alarms from the watermark")
	falseAlarmCheck := sweep.Alarm{
		Open:    func(o storage.Options, fs vfs.FS) (storagetest.Log, error) { return OpenFS(o, fs) },
		Options: testOptions("/node"),
		Disturb: func(l storagetest.Log) error { return l.(*Log).db.Flush() },
	}
	s.Each(s.Pick(race.Pick(15, 4), 300), func(i int) error { return falseAlarmCheck.Run(s, i) })
}
