package sim

import (
	"fmt"
	"math/bits"
	"strings"
)

// Class is a set of fault classes and optional cluster activities. Each run draws a random subset. [Options.Without]
// removes classes, so that a failing run can be reduced to the classes that trigger the failure.
type Class uint32

// The classes.
const (
	Loss       Class = 1 << iota // messages are lost; on reliable connections they are delayed instead
	Duplicate                    // messages arrive twice
	Replay                       // old messages arrive again, even after the receiver restarts
	Tail                         // some messages take fifty times as long
	Reset                        // connections break and lose the messages in flight
	Clog                         // a link buffers messages for a while, then delivers them all
	Cut                          // links drop all messages in one direction
	Partition                    // the network splits: halves, a bridge, a ring, a chain or an isolated leader
	Flap                         // links repeatedly go down and up
	Crash                        // servers crash and restart
	CrashAll                     // all servers crash at the same instant
	Torn                         // crashes tear the write in progress
	Stall                        // disks stall for up to five seconds
	DiskError                    // an fsync fails and may lose its writes
	Wipe                         // a disk is lost permanently, and its server is replaced
	Freeze                       // servers are paused for up to a minute
	Drift                        // clocks run at half to twice the normal speed
	Members                      // servers are added, promoted, demoted, removed
	Transfer                     // leadership is transferred
	Compaction                   // logs are compacted, and lagging followers get snapshots
	Lease                        // reads are served by lease
	Corruption                   // a disk loses the end of its log, which is detected at the next start
	Hint                         // servers are told that their connection to a peer broke, sometimes falsely
	Settings                     // servers restart with different, sometimes wrong, settings
	Name                         // a leader assigns the cluster ID
	Silence                      // servers use the adaptive election timeout
)

// classesAll is the set of all classes.
const classesAll = Silence<<1 - 1

func className(c Class) string {
	names := [...]string{
		"loss", "duplicate", "replay", "tail", "reset", "clog", "cut", "partition", "flap", "crash", "crash-all", "torn",
		"stall", "disk-error", "wipe", "freeze", "drift", "members", "transfer", "compaction", "lease",
		"damage", "hint", "settings", "name", "silence",
	}
	return names[bits.TrailingZeros32(uint32(c))]
}

func (c Class) has(one Class) bool { return c&one != 0 }

// List returns the individual classes in c, in order.
func (c Class) List() []Class {
	var list []Class
	for one := Class(1); one <= classesAll; one <<= 1 {
		if c&one != 0 {
			list = append(list, one)
		}
	}
	return list
}

// String returns the comma-separated names.
func (c Class) String() string {
	var names []string
	for _, one := range c.List() {
		names = append(names, className(one))
	}
	return strings.Join(names, ",")
}

// ParseClasses parses the format of [Class.String].
func ParseClasses(text string) (Class, error) {
	var c Class
	for name := range strings.SplitSeq(text, ",") {
		name = strings.TrimSpace(name)
		if name == "" {
			continue
		}
		found := false
		for _, one := range classesAll.List() {
			if strings.EqualFold(className(one), name) {
				c |= one
				found = true
			}
		}
		if !found {
			return 0, fmt.Errorf("unknown fault class %q; want any of %v", name, classesAll)
		}
	}

	return c, nil
}
