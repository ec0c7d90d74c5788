package main

import (
	"fmt"
	"time"
)

func nothing(*draft)       {}
func readOnly(d *draft)    { d.Load.ReadShare = 1 }
func slowDisk(d *draft)    { d.Outside.Fsync = d.ms(8, 40) }
func delay(d *draft)       { d.Outside.Link.Delay = d.ms(4, 20) }
func deadMember(d *draft)  { d.Outside.Kill = follower }
func quota(d *draft)       { d.Outside.Quota = d.between(0.35, 0.6) }
func pauseOften(d *draft)  { d.Outside.Pause, d.Outside.Period = d.ms(25, 50), d.ms(100, 150) }
func pauseSeldom(d *draft) { d.Outside.Pause, d.Outside.Period = d.ms(100, 200), d.ms(700, 1000) }

func quorumLoss(d *draft) {
	d.Means = []string{"member-down", "no-leader"}
	d.Via = viaLeader
}

func leaderHangs(d *draft) {
	d.Election = 150 * time.Millisecond
	d.Means = []string{"pause"}
	d.Outside = faults{Pause: d.ms(400, 550), Period: time.Second, Times: 2}
}

// incidentKinds have at most one cause, and are diagnosed in a running cluster.
func incidentKinds() []kind {
	return []kind{
		{"control", 6, "", nothing},
		{"control-reads", 2, "", readOnly},
		{"pause-often", 4, "pause", pauseOften},
		{"pause-seldom", 4, "pause", pauseSeldom},
		{"quota", 3, "cpu", quota},
		{"quota-parent", 3, "cpu", func(d *draft) { quota(d); d.Outside.OnParent = true }},
		{"hogs", 3, "cpu", func(d *draft) { d.Outside.Hogs = d.count(4, 8) }},
		{"disk", 4, "disk", slowDisk},
		{"disk-followers", 2, "disk", func(d *draft) { slowDisk(d); d.Outside.FsyncOn = followers }},
		{"delay", 3, "link-delay", delay},
		{"delay-one-way", 4, "link-delay", func(d *draft) {
			d.Outside.Link.Delay, d.Outside.LinkOf, d.Outside.OneWay = d.ms(8, 40), d.alternate(leader, followers), true
		}},
		{"loss", 4, "link-loss", func(d *draft) {
			d.Outside.Link.Loss = d.between(0.1, 0.2)
			d.Election = time.Second
		}},
		{"bandwidth", 4, "bandwidth", func(d *draft) {
			d.Load.Bytes = 1024
			d.Load.ReadShare = 0
			d.Election = time.Second
			d.Outside.Link.Rate = int64(d.between(0.8, 1) * float64(d.Load.Rate*d.Load.Bytes))
		}},
		{"member-killed", 3, "member-down", deadMember},
		{"member-hung", 2, "member-down", func(d *draft) {
			d.Outside.Hang = follower
			d.Means = []string{"pause"}
		}},
		{"quorum-killed", 2, "no-quorum", func(d *draft) { quorumLoss(d); d.Outside.Kill = followers }},
		{"quorum-hung", 2, "no-quorum", func(d *draft) {
			quorumLoss(d)
			d.Outside.Hang, d.Means = followers, append(d.Means, "pause")
		}},
		{"leader-hangs", 2, "election", leaderHangs},
		{"leader-crashes", 2, "election", func(d *draft) {
			d.Election = 150 * time.Millisecond
			d.Means = []string{"member-down"}
			d.Via = viaAll
			d.Outside = faults{Crash: true, Period: d.ms(900, 1100), Times: 2}
		}},
		{"large-values", 4, "large-values", func(d *draft) {
			d.Outside.Other = load{Rate: d.count(8, 14), Bytes: d.count(600<<10, 1<<20), Keys: 4}
			d.Prime = true
		}},
		{"large-reads", 4, "large-reads", func(d *draft) {
			d.Outside.Other = load{Rate: d.count(300, 450), Bytes: d.count(800<<10, 1<<20), Keys: 2, ReadShare: 1}
		}},
		{"reads-delay", 2, "link-delay", func(d *draft) { readOnly(d); delay(d) }},
		{"reads-pause", 1, "pause", func(d *draft) { readOnly(d); pauseOften(d) }},
		{"apply", 3, "apply", func(d *draft) {
			d.Apply = d.ms(3, 10)
			d.Via = viaAll
			d.Load.Rate = int(d.between(0.5, 1.1) / d.Apply.Seconds())
		}},
	}
}

// pairKinds have two causes. Neither hides the other: they are of similar size, or affect different quantiles.
func pairKinds() []kind {
	return []kind{
		{"disk-and-delay", 2, "disk link-delay", func(d *draft) {
			slowDisk(d)
			d.Outside.Link.Delay = d.Outside.Fsync * 3 / 4 // a write waits for 1.5 fsyncs on average, and for 2 delays
		}},
		{"disk-and-pause", 2, "disk pause", func(d *draft) { d.Outside.Fsync = d.ms(8, 20); pauseSeldom(d) }},
		{"delay-and-pause", 2, "link-delay pause", func(d *draft) { delay(d); pauseSeldom(d) }},
		{"member-and-disk", 2, "member-down disk", func(d *draft) { deadMember(d); slowDisk(d) }},
		{"member-and-delay", 2, "member-down link-delay", func(d *draft) { deadMember(d); delay(d) }},
	}
}

// unbatched offers a multiple of the rate that a delayed link can carry with one entry per message.
func unbatched(d *draft, oneWay time.Duration, overload float64) {
	const window = 64 // the default of raft.inflight_messages_max
	d.Load.Rate = int(overload * window / (2 * oneWay.Seconds()))
	d.Load.ReadShare = 0
	d.Scenario = fmt.Sprintf("link: {delay: %v}", oneWay)
	d.Means = []string{"link-delay"}
	d.Settings = map[string]int64{"raft.message_entries_max": 1}
}

// benchmarkKinds are diagnosed in the result of a benchmark.
func benchmarkKinds() []kind {
	const inMemory = "machine: mem\nlog: segments"
	return []kind{
		{"bench-control", 4, "", nothing},
		{"bench-hogs", 2, "cpu", func(d *draft) { d.Outside.Hogs = d.count(1, 3) }},
		{"bench-pause", 2, "pause", pauseSeldom},
		{"bench-election", 1, "election", func(d *draft) { leaderHangs(d); d.Outside.Times = 1 }},
		{"bench-client", 2, "client", func(d *draft) {
			d.Outside = faults{Generator: true, Pause: d.ms(50, 200), Period: 500 * time.Millisecond}
		}},
		{"bench-disk", 2, "disk", func(d *draft) { d.Scenario = fmt.Sprint("sync_delay: ", d.ms(4, 40)) }},
		{"bench-delay", 1, "link-delay", func(d *draft) { d.Scenario = fmt.Sprintf("link: {delay: %v}", d.ms(2, 20)) }},
		{"bench-loss", 1, "link-loss", func(d *draft) {
			d.Scenario = fmt.Sprintf("link: {loss: %.3f}", d.between(0.08, 0.2))
			d.Election = time.Second
		}},
		{"bench-window", 3, "window", func(d *draft) {
			oneWay := d.ms(6, 12)
			d.Load.ReadShare = 0
			limit := d.between(0.85, 0.95) * float64(d.Load.Rate) * (2*oneWay + time.Millisecond).Seconds()
			d.Scenario = fmt.Sprintf("link: {delay: %v}", oneWay)
			d.Means = []string{"link-delay"}
			d.Settings = map[string]int64{"raft.uncommitted_entries_max": int64(max(2, limit))}
		}},
		{"bench-batching", 2, "batching", func(d *draft) { unbatched(d, d.ms(25, 40), d.between(1.2, 1.5)) }},
		// The backlog exceeds the limit of the client connections, so the leader stops reading from them.
		{"bench-backpressure", 2, "batching", func(d *draft) { unbatched(d, d.ms(18, 22), d.between(3, 3.5)) }},
		{"bench-gc", 3, "gc", func(d *draft) {
			d.MemoryLimit = fmt.Sprint(d.count(4, 8), "MiB")
			d.Load.Bytes = 1024
			d.Scenario = inMemory
		}},
		{"bench-compaction", 2, "compaction", func(d *draft) {
			d.Load.Rate = d.count(700, 900)
			d.Load.Bytes = 32 << 10
			d.Prime = true
			d.Settings = map[string]int64{"raft.snapshot_log_bytes": -1}
		}},
		{"bench-snapshot", 2, "snapshot", func(d *draft) {
			d.Load.Rate = d.count(500, 700)
			d.Load.Bytes = 8 << 10
			d.Load.Keys = 4000
			d.Scenario = inMemory
			d.Settings = map[string]int64{"raft.snapshot_log_entries": int64(d.count(300, 600))}
			d.Prime = true
		}},
	}
}

func etcdKinds() []kind {
	return []kind{
		{"etcd-control", 3, "", nothing},
		{"etcd-control-replaced", 1, "", func(d *draft) { d.Outside.Replaced = true }},
		{"etcd-disk", 2, "disk", func(d *draft) {
			d.Member = d.alternate(follower, leader)
			d.Outside = faults{Fsync: d.ms(20, 80), FsyncOn: d.Member}
		}},
		{"etcd-neighbor", 2, "disk", func(d *draft) { d.Outside.Neighbor = d.count(32, 64) << 20 }},
		{"etcd-quota", 2, "cpu", func(d *draft) { d.Member, d.Outside.Quota = leader, d.between(0.45, 0.65) }},
		{"etcd-delay", 2, "link-delay", func(d *draft) {
			d.Member = d.alternate(follower, "")
			d.Outside.Link.Delay = d.ms(25, 80)
			d.Outside.LinkOf = d.Member
		}},
		{"etcd-member", 2, "member-down", func(d *draft) { deadMember(d); d.Member = follower }},
		{"etcd-large-values", 2, "large-values", func(d *draft) {
			d.Outside.Other = load{Rate: d.count(7, 10), Bytes: d.count(600<<10, 1<<20), Keys: 2}
		}},
		{"etcd-pause", 2, "pause", func(d *draft) {
			d.Member, d.Outside.Pause, d.Outside.Period = leader, d.ms(400, 700), d.ms(3000, 5000)
		}},
		{"etcd-hung", 1, "member-down", func(d *draft) {
			d.Member = follower
			d.Outside.Hang = follower
		}},
		{"etcd-alarm", 1, "alarm", func(d *draft) { d.Outside.Alarm = true }},
		{"etcd-unstarted", 1, "member-down", func(d *draft) { d.Outside.Unstarted = true }},
		{"etcd-defrag", 2, "defrag", func(d *draft) {
			d.Member, d.Means, d.Outside.Defrag = follower, []string{"disk"}, d.count(40, 80)
		}},
		{"etcd-watchers", 2, "watchers", func(d *draft) {
			d.Member, d.Means, d.Outside.Watchers = follower, []string{"cpu"}, d.count(400, 800)
		}},
		// The partition outlasts the maximum election timeout, so the follower loses its leader and finds it again.
		{"etcd-isolated", 2, "member-down", func(d *draft) {
			d.Member, d.Outside = follower, faults{Isolate: d.ms(2200, 2800), Period: d.ms(2000, 4000), Times: 1}
		}},
		// Two of three voters are connected, but a vote takes longer than the maximum election timeout. Counting the removed
		// member would make that two of four, which is not a quorum.
		{"etcd-replaced-no-leader", 1, "no-leader", func(d *draft) {
			d.Means = []string{"member-down", "link-delay"}
			d.Load = load{}
			d.Outside.Replaced, d.Outside.Kill, d.Outside.Link.Delay = true, leader, d.ms(1200, 1500)
		}},
	}
}
