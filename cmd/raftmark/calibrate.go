package main

import (
	"cmp"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/calibrate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
	"github.com/raftmark/raftmark/transport/transportkind"
)

func newCalibrateCommand() *cobra.Command {
	var dir string
	var each time.Duration
	cmd := &cobra.Command{
		Use:   "calibrate",
		Short: "Measure this host's fsync latency, round-trip times, timer and load generator",
		Long: `Measure the basic costs of this host: fsync latency, loopback round-trip times of each transport, timer
accuracy, and the maximum rate of the load generator. A benchmark records the same calibration in its result.

The storage verdict is "honest" unless something suggests that synced data would not survive a power failure. It cannot
detect a disk or hypervisor that ignores flushes but is as slow as a real disk.`,
		Args: noArguments,
		RunE: func(cmd *cobra.Command, _ []string) error {
			opts := calibrate.Options{Dir: dir, Each: each}
			for _, name := range transportkind.Networked() {
				opts.Transports = append(opts.Transports,
					calibrate.Transport{Name: name, PayloadBytes: calibratedPayload})
			}

			if err := opts.WithDefaults().Validate(); err != nil {
				return exit.Usage(err)
			}

			c, err := calibrate.Run(cmd.Context(), opts)
			if err != nil {
				if cmd.Context().Err() != nil {
					return exit.Error{Code: exit.Interrupted, Err: err}
				}
				return err
			}

			fmt.Fprint(cmd.OutOrStdout(), calibrationTable(c).Text())
			fmt.Fprintf(cmd.OutOrStdout(), "\nload generator: at most %s operations per second\ndurability class: %s\n",
				format.Grouped(int64(c.GeneratorMaxPerS)), c.DurabilityClass)
			fmt.Fprintf(cmd.OutOrStdout(), "storage: %s (file system %s, device %s, write cache %s)\n", c.Storage.Verdict,
				orUnknown(c.Storage.Filesystem), orUnknown(c.Storage.Device), orUnknown(c.Storage.WriteCache))
			return nil
		},
	}
	cmd.Flags().StringVar(&dir, "dir", ".", "directory on the disk to measure")
	cmd.Flags().DurationVar(&each, "duration", time.Second, "duration of each measurement")
	return cmd
}

// calibratedPayload is the entry size for measuring AppendEntries round trips. It equals the message size of the TCP
// echo measurement.
const calibratedPayload = 256

func calibrationTable(c result.Calibration) *table.Table {
	t := format.Table("", 1, "operation", "n", "p50", "p99", "p99.9", "max")
	type row struct {
		name string
		q    result.Quantiles
	}
	rows := []row{
		{"write 512 B + fdatasync", c.FsyncUs}, {"overwrite 4 KiB + fdatasync", c.Storage.OverwriteUs},
		{"overwrite 4 KiB, no sync", c.Storage.WriteUs}, {"loopback TCP echo of 256 B", c.RTTUs},
	}
	for _, t := range c.Transports {
		rows = append(rows, row{fmt.Sprintf("%s: round trip of a %d B append", t.Name, t.PayloadBytes), t.RTTUs},
			row{t.Name + ": round trip of a heartbeat", t.HeartbeatRTTUs})
	}

	for _, row := range append(rows, row{"timer delay after a 1 ms sleep", c.TimerLateUs}) {
		q := row.q
		t.Add(table.Of(row.name), format.Count(q.N), format.Maybe(q.P50, format.Duration),
			format.Maybe(q.P99, format.Duration),
			format.Maybe(q.P999, format.Duration), format.Maybe(q.Max, format.Duration))
	}
	return t
}

func orUnknown(text string) string { return cmp.Or(text, "unknown") }
