package scenario

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// axisSamples lists two values for each axis. The values are valid in every scenario in which the axis has an effect.
const axisSamples = `adaptive_timeout=false,true adaptive_window=false,true append_streams=1,2 backlog_entries=10,20
batch=1,64 congestion=cubic,reno disconnect_hints=false,true disk_delay=10ms,30ms disk_stall_max=1s,2s
durability=fsync,none election=150ms..300ms/50ms,200ms..400ms/50ms election.max=300ms,400ms election.min=150ms,200ms
heartbeat=20ms,50ms heartbeat_datagrams=false,true inflight_bytes_max=4194304,16777216 inflight_messages_max=4,8
key_dist=uniform,zipfian keys=10,20 link.bandwidth=10MB/s,20MB/s link.burst=2,3 link.delay=2ms,3ms link.jitter=0s,1ms
link.loss=1%,2% loss=1%,2% link.profile=ocean,wifi link.queue=64KiB,128KiB link.reorder=1%,2% log=pebble,segments
machine=pebble,mem max_inflight=10,20 message_bytes_max=2097152,4194304 message_entries_max=1,64 nodes=3,5
quic_fec=false,true client_tls=off,on allow_volatile=false,true
payload=64B,1KiB rate=100,200 read_share=0,50% retransmit_min=10ms,20ms schedule=const,poisson slow_follower=0,50%
snapshot_inflight_bytes=4194304,8388608 snapshot_log_bytes=1048576,2097152 snapshot_log_entries=50000,90000
stack=tls,quic sync=fsync,none sync_delay=0s,1ms system=floor,raftmark tick=1ms,2ms timeout=1s,2s tracing=on,off
transport=tcp,tls uncommitted_entries_max=10000,20000 node.reads=index,log
batching=on,off pipelining=on,off rtt=0,8ms slo_p99=20ms,30ms routing=leader,all load.conns=2,per-client
load.workload=ycsb-a,ycsb-b leader=1,2 load.preload=off,on load.maintenance=none,compact:1s program=./a,./b
lost_region=east,west host_bandwidth=10MB/s,20MB/s`

// This test lists the axes that each kind of scenario accepts, independently of effectRules. A new axis makes the test
// fail until the axis is added to axisSamples and to the lists below.
func TestEveryAxisHasAnEffectOrIsRefused(t *testing.T) {
	need.FullSuite(t)
	const (
		peerAxes = "adaptive_timeout adaptive_window disconnect_hints inflight_bytes_max inflight_messages_max " +
			"message_entries_max snapshot_inflight_bytes transport stack link.bandwidth link.delay link.loss loss " +
			"batching pipelining rtt "
		timeoutAxes = "election election.max election.min heartbeat nodes "
		nodeAxes    = timeoutAxes + "durability log machine sync sync_delay tracing message_bytes_max snapshot_log_bytes " +
			"snapshot_log_entries uncommitted_entries_max allow_volatile "
		processAxes = "disk_stall_max tick node.reads program client_tls "
		clientAxes  = "key_dist keys max_inflight payload read_share schedule timeout load.conns "
		stateAxes   = "load.preload load.maintenance load.workload "
		steadyAxes  = peerAxes + nodeAxes + processAxes + clientAxes + "rate slow_follower leader " + stateAxes
		inproc      = "placement: inproc\nclosed: {}\n"
	)

	acceptedAxesByScenario := map[string]string{
		"nodes: 3":                      steadyAxes + "congestion",
		"nodes: 1":                      nodeAxes + processAxes + clientAxes + stateAxes + "rate",
		"placement: remote":             withoutKeys(steadyAxes, "program") + " congestion",
		"transport: quic":               steadyAxes + "append_streams heartbeat_datagrams quic_fec",
		"faults: [{kind: leader-kill}]": steadyAxes + "congestion",
		"faults: [{kind: leader-disk-slow}]": withoutKeys(steadyAxes, "durability sync sync_delay") +
			" congestion disk_delay",
		"load: {key_dist: sequential}": withoutKeys(steadyAxes, "keys") + " congestion",
		"course: {kind: restart-time}": steadyAxes + "congestion backlog_entries",
		"course: {kind: members}":      withoutKeys(steadyAxes, "nodes") + " congestion backlog_entries",
		"saturation: {}": "congestion slo_p99 " +
			withoutKeys(steadyAxes, "load.maintenance rate slow_follower"),
		"capacity: {}": "congestion " +
			withoutKeys(steadyAxes, "load.maintenance rate schedule max_inflight slow_follower"),
		"exchange: {}":           "transport stack congestion payload",
		"placement: service":     clientAxes + stateAxes + "rate routing",
		inproc:                   peerAxes + nodeAxes + "batch payload system",
		inproc + "system: floor": "nodes batch payload system allow_volatile",
		inproc + "stops: {trials: 1, rate: 100, settle: 1s}": peerAxes + nodeAxes + "batch payload system max_inflight",
		"placement: netns\nlink: {delay: 1ms, loss: 1%, bandwidth: 10MB/s}": steadyAxes +
			" congestion retransmit_min link.burst link.jitter link.profile link.queue link.reorder host_bandwidth",
	}

	samples := strings.Fields(axisSamples)
	for _, key := range AxisKeys() {
		if slices.Contains(transportkind.TuningKeys(), key) { // see TestEachTuningSettingIsAKeyAndAnAxis
			continue
		}
		if !slices.ContainsFunc(samples, func(sample string) bool { return strings.HasPrefix(sample, key+"=") }) {
			t.Errorf("the axis %s is missing from axisSamples", key)
		}
	}

	for text, acceptedAxes := range acceptedAxesByScenario {
		baseScenario, err := Parse("kind", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		for _, sample := range samples {
			s := baseScenario.Clone()
			if err := s.Axis(sample); err != nil {
				t.Fatal(err)
			}
			key, _, _ := strings.Cut(sample, "=")
			_, err := Arms(s)
			if want := slices.Contains(strings.Fields(acceptedAxes), key); want != (err == nil) {
				t.Errorf("scenario %q with axis %s: got error %v, want accepted = %v", text, sample, err, want)
			}
		}
	}
}

// withoutKeys removes excludedKeys from keys. Both arguments and the result are space-separated lists.
func withoutKeys(keys, excludedKeys string) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(keys), func(key string) bool {
		return slices.Contains(strings.Fields(excludedKeys), key)
	}), " ")
}

func TestIneffectiveKeyMessagesExplainAndSuggestAlternative(t *testing.T) {
	const inproc = "placement: inproc\nclosed: {}\n"
	const netns = "placement: netns\naxes: {link.delay: [1ms, 2ms]}\n"
	for text, want := range map[string]string{
		"axes: {batch: [1, 64]}": "f:1: axes.batch is [1 64]: must be left out, because it has no effect: only a closed",

		"axes: {batch: [64]}":           "did you mean batching?",
		"runs: 2\ndisk_delay: 5ms":      "disk_delay has no effect",
		"disk_delay: 5ms":               "did you mean sync_delay?",
		inproc + "steady: 1m":           "did you mean closed.duration?",
		inproc + "load: {payload: 1KB}": "did you mean closed.payload?",
		"saturation: {}\nwarmup: 1s":    "did you mean saturation.warmup?",
		"trial: {watch: 3s}":            "the scenario has no faults",

		"exchange: {}\nlink: {delay: 1ms}":                              "measures transports alone",
		"course: {kind: members, restarts: 2}":                          "only the course restart-time",
		"axes: {payload: [64, 1KiB, 1024], nodes: [1, 3]}":              "1KiB and 1024 run the same experiment",
		inproc + "axes: {batch: [0, 1]}":                                "0 and 1 run the same experiment",
		"axes: {stack: [tls, quic], transport: [tcp, tls]}":             "the axis transport overwrites it",
		"placement: netns\nheartbeat: 20ms\nelection: {round_trips: 5}": "sets its own heartbeat",

		"load: {read_share: 0}\naxes: {node.reads: [index, log]}":   "the load has no reads",
		"load: {read_share: 0}\naxes: {node.reads: [index, lease]}": "",
		"load: {read_share: 0}\nnode: {reads: index}":               "",
		"axes: {inflight_bytes_max: [0, 8MiB]}":                     "0 and 8MiB run the same experiment",
		"nodes: 1\nraft: {inflight_bytes_max: 8MiB}":                "",
		"axes: {inflight_bytes_max: [0, 8388608]}":                  "0 and 8388608 run the same experiment",
		"axes: {snapshot_log_bytes: [0, 67108864]}":                 "0 and 67108864 run the same experiment",
		"axes: {node.client.keys_max: [0, 512]}":                    "0 and 512 run the same experiment",
		"axes: {node.client.keys_max: [0, 100]}":                    "",
		"nodes: 1\nraft: {inflight_bytes_max: 8388608}":             "",
		"log: mem\nmachine: mem\naxes: {disk_stall_max: [1s, 2s]}":  "log mem has no disk",

		"raft: {snapshot_log_bytes: -1}\naxes: {snapshot_inflight_bytes: [4194304, 8388608]}": "turns snapshots off",

		"raft: {snapshot_log_bytes: -1, snapshot_chunk_bytes: 65536}\nnode: {log_bytes_max: 512MiB}": "",

		netns + "links: [{from: 1}, {from: 2, to: 3}]":                "for every pair of nodes",
		netns + "links: [{from: 1}, {from: 2, to: 3, one_way: true}]": "",
		netns + "nodes: 1": "did you mean client_link?",
		"axes: {stack: [tls/cubic, tls/reno], transport: [tcp, tls]}": "",

		// A key is accepted if it has an effect in at least one arm.
		inproc + "axes: {system: [floor, raftmark], log: [pebble, segments]}": "",
		"load: {keys: 5}\naxes: {key_dist: [sequential, uniform]}":            "",
		"placement: inproc\nclosed: {payload: 1KB}\nload: {payload: 1KB}":     "",
		"election: {min: 10s, max: 20s}\ntrial: {recover: 20s}":               "",
	} {
		_, notes, err := Source{Name: "f", Text: []byte(text)}.Load(nil)
		if err != nil {
			notes = []string{err.Error()}
		}
		comparesArms := strings.Contains(text, "axes") && !strings.Contains(text, "[64]")
		if got := strings.Join(notes, "\n"); (want == "") != (got == "") || !strings.Contains(got, want) ||
			(err != nil) != (comparesArms && want != "") {
			t.Errorf("scenario %q: got messages %q and error %v, want a message with %q", text, got, err, want)
		}
	}
}

func TestEffectRulesReferToExistingKeys(t *testing.T) {
	s := Default()
	s.Closed = &Closed{}
	s.Open = &Open{}
	s.Stops = &Stops{}
	s.Course = &Course{}
	s.Exchange = &Exchange{}
	s.Saturation = &Saturation{}
	s.Node = map[string]string{"reads": "log"}
	s.Priorities = map[string]int{"1": 1}
	knownKeys := append(AxisKeys(), "trials")
	for key := range valuesOf(s) {
		knownKeys = append(knownKeys, key)
	}

	for _, rule := range s.effectRules() {
		for name := range strings.FieldsSeq(strings.ReplaceAll(rule.keys, ">", " ")) {
			if !slices.ContainsFunc(knownKeys, func(key string) bool { return within(key, name) }) {
				t.Errorf("the rule %q names %s, which is not a key", rule.why, name)
			}
		}
	}
}

func TestPublishedScenariosAreValid(t *testing.T) {
	need.Checkout(t, "../..")
	checkStoredScenarios(t, "../../docs")
	checkStoredScenarios(t, "../../reports/testdata/releases")
}

func checkStoredScenarios(t *testing.T, dir string) {
	t.Helper()
	scenarioCount := 0
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Base(path) != "scenario.yaml" {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}

		s, _, err := decodeScenario(Default(), text)
		if err != nil {
			return err
		}

		scenarioCount++
		// The published scenarios also name systems that only raftmark-peers provides.
		arms, err := Arms(s, s.Axes["system"]...)
		if err != nil {
			t.Errorf("%s: %v", path, err)
		} else if keys := ineffectiveKeys(s, arms); len(keys) > 0 {
			t.Errorf("%s has keys without effect: %v", path, keys)
		}
		return nil
	})
	if err != nil || scenarioCount == 0 {
		t.Fatalf("found %d scenarios in %s with error %v, want at least one", scenarioCount, dir, err)
	}
}
