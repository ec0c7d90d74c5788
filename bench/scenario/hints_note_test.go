package scenario

import "testing"

func TestTimeoutsThatHintsSkipGetANote(t *testing.T) {
	const (
		timeouts = "axes: {election: [150ms..300ms/50ms, 1s..2s/50ms]}\n"
		kills    = "faults: [{kind: leader-kill, trials: 3}]\n"
	)
	for text, want := range map[string]string{
		timeouts + kills: "disconnect hints skip the election timeout",

		timeouts + kills + "raft: {disconnect_hints: false}": "",
		timeouts + kills + "node: {reads: lease}":            "",

		timeouts + "faults: [{kind: leader-kill, trials: 3}, {kind: leader-pause, trials: 3}]": "",

		kills + "axes: {transport: [tcp, quic]}": "",
	} {
		checkOneNote(t, text, want)
	}
}
