package raft_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/raftmark/raftmark/raft/rafttest"
)

// TestScripts runs the scripts in testdata. Package rafttest documents the script language. After an intended change,
// run the test with -rewrite and review the diff.
//
// The interaction tests of etcd-io/raft have these equivalents (docs/contributing/scripts.md lists the differences):
//   - async_storage_writes, replicate_pause: log_replication, slow_follower, pipeline_window_full
//   - async_storage_writes_append_aba_race: async_writes_aba
//   - async_storage_writes_apply_nonlocally_committed: leader_not_in_quorum, leader_applies_unsynced
//   - campaign, vote: simple_election, split_vote, votes_wait_for_disk
//   - campaign_learner_must_vote: voter_unknown_to_itself
//   - campaign_now_lease: transfer
//   - checkquorum: check_quorum
//   - commit_index_regression: lost_disk
//   - confchange_disable_validation: none, because validation cannot be disabled
//   - confchange_v1_add_single, confchange_v2_add_single_auto, …_explicit: member_added
//   - confchange_v2_add_double_auto, …_implicit: joint_consensus, joint_leader_crashes
//   - confchange_v1_remove_leader, …_stepdown: leader_removes_itself
//   - confchange_v2_replace_leader, …_stepdown: leader_replaced
//   - forget_leader, …_prevote_checkquorum, …_read_only_lease_based: none, because there is no such call. For StepDown,
//     see leader_steps_down
//   - heartbeat_resp_recovers_from_probing: probe_lost
//   - lagging_commit: commit_news_late
//   - prevote, prevote_checkquorum: pre_vote, stuck_higher_term, one_way_cut_from_leader
//   - probe_and_replicate: figure_7, conflict_hint
//   - single_node: single_server
//   - slow_follower_after_compaction: compaction_window_full
//   - snapshot_succeed_via_app_resp, …_behind: snapshot_overtaken, snapshot_behind_the_log
//
// The labs 3A to 3D of MIT 6.5840 have these. Scripts have no real time, so the simulator and the benchmarks cover the
// timing requirements:
//   - initial election, election after network failure, multiple elections: simple_election, check_quorum, pre_vote,
//     split_vote
//   - basic agreement, RPC byte count, RPC counts aren't too high: log_replication, which shows every message
//   - progressive failure of followers, failure of leaders: no_majority, leader_crash, leader_crash_points
//   - agreement after follower reconnects: crashed_follower, window_lost
//   - no agreement if too many followers disconnect: no_majority
//   - concurrent Start()s: appends_reordered; Propose also takes batches
//   - rejoin of partitioned leader: leader_rejoins
//   - leader backs up quickly over incorrect follower logs: logs_far_apart, conflict_hint
//   - basic persistence, more persistence, partitioned leader and one follower crash: all_crash, leader_crash,
//     votes_wait_for_disk
//   - Figure 8: figure_8
//   - unreliable agreement, Figure 8 (unreliable), churn: appends_reordered, randomized tests, and the simulator
//   - snapshots basic, install snapshots (disconnect, unreliable, crash): snapshot_behind_the_log,
//     snapshot_chunks_lost, snapshot_crashes
//   - crash and restart all servers, snapshot initialization after crash: all_crash, snapshot_crashes,
//     snapshot_configuration
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		if !strings.HasSuffix(path, ".txt") {
			return // skip fuzz corpus files
		}
		lastCommand := ""
		var script rafttest.Script
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var args []string
			for _, arg := range d.CmdArgs {
				args = append(args, arg.String())
			}
			lastCommand = d.Cmd
			out, err := script.Run(d.Cmd, args, d.Input)
			if err != nil {
				d.Fatalf(t, "%v", err)
			}
			return out
		})
		if lastCommand != "check-invariants" {
			t.Errorf("%s: the last command is %s, want check-invariants", path, lastCommand)
		}
	})
}

// TestScriptsAreDocumented checks that docs/contributing/raft.md links to each script, and that each script begins with
// a description.
func TestScriptsAreDocumented(t *testing.T) {
	document, err := os.ReadFile("../docs/contributing/raft.md")
	if err != nil {
		t.Fatal(err)
	}

	paths, err := filepath.Glob("testdata/*.txt")
	if err != nil {
		t.Fatal(err)
	}

	const scriptsMin = 40
	if len(paths) < scriptsMin {
		t.Errorf("got %d scripts, want at least %d", len(paths), scriptsMin)
	}

	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".txt")
		if !strings.Contains(string(document), "["+name+"](../../raft/"+path+")") {
			t.Errorf("docs/contributing/raft.md does not list %s", name)
		}
		script, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(string(script), "# ") {
			t.Errorf("%s does not start with a comment that describes it", path)
		}
	}
}
