package result

// TimelineBin is a row of timeline.csv: one time interval of an arm. Offered counts the operations scheduled in the
// bin, and the outcome columns count those that completed in it. Latencies are response times of the operations that
// succeeded in the bin, or -1 if none did. Empty bins also have rows.
type TimelineBin struct {
	Arm      string `csv:"arm"`
	StartUs  int64  `csv:"start_us"`
	WidthUs  int64  `csv:"width_us"`
	Phase    string `csv:"phase"` // warmup, steady, leader-kill, noop, ...
	Offered  int64  `csv:"offered"`
	OK       int64  `csv:"ok"`
	Failed   int64  `csv:"failed"`
	Unknown  int64  `csv:"unknown"`
	Shed     int64  `csv:"shed"`
	InFlight int64  `csv:"in_flight"`
	P50Us    int64  `csv:"p50_us"`
	// P99Us covers the time from P99FromUs to P99ToUs: the bin, and as many neighbors in the same phase and step as give
	// 368 successful operations. It is -1 if they have fewer in all. In older results, it covers only the bin.
	P99Us     int64 `csv:"p99_us"`
	MaxUs     int64 `csv:"max_us"`
	P99FromUs int64 `csv:"p99_from_us,absent=-1"`
	P99ToUs   int64 `csv:"p99_to_us,absent=-1"`
	Run       int   `csv:"run,absent=0"`
	UnixUs    int64 `csv:"unix_us,absent=-1"` // the wall-clock time of StartUs
}

// OpRow is a row of ops.csv.gz: one operation. Rows are ordered by IntendedUs. All operations from 1 s before a fault
// to the end of its trial are stored. At other times, one in SampledOneIn operations is stored, unless the scenario
// sets all_ops.
type OpRow struct {
	Arm          string `csv:"arm"`
	Kind         string `csv:"kind"` // get, set, incr, cas
	IntendedUs   int64  `csv:"intended_us"`
	SentUs       int64  `csv:"sent_us"` // time of the first attempt; -1 if never sent
	DoneUs       int64  `csv:"done_us"` // -1 if it never completed
	Outcome      string `csv:"outcome"` // ok, failed, unknown, shed
	Attempts     int    `csv:"attempts"`
	Redirects    int    `csv:"redirects"`
	SampledOneIn int    `csv:"sampled_one_in"`
	Run          int    `csv:"run,absent=0"`
	Phase        string `csv:"phase,absent="` // the phase in which it was due
	Step         int    `csv:"step,absent=0"` // the step of that phase, from 1; 0 outside the steps
	// ValueBytes is the size of the value to write, or of the value that a successful read returned.
	ValueBytes int    `csv:"value_bytes,absent=-1"`
	Node       uint64 `csv:"node,absent=0"` // the node that received the last attempt; 0 if that is unknown
	// ResponseUs is the response time as the summary counts it: rounded up, and at least until the timeout if the
	// operation did not succeed.
	ResponseUs int64 `csv:"response_us,absent=-1"`
	UnixUs     int64 `csv:"unix_us,absent=-1"` // the wall-clock time of IntendedUs
	// Region is the region of the client, if the clients are in several.
	Region string `csv:"region,absent="`
}

// PhaseSteady is the phase of the operations that the summary's latencies of a load cover.
const PhaseSteady = "steady"

// Event is a line of events.jsonl: a state change of a node, or an action of the benchmark.
type Event struct {
	Arm    string `json:"arm"`
	TimeUs int64  `json:"t_us"`
	Node   uint64 `json:"node"` // the node ID; 0 for the benchmark itself
	Kind   string `json:"kind"` // EventLeader, EventKill, EventPhase, ...
	Term   uint64 `json:"term,omitempty"`
	Leader uint64 `json:"leader,omitempty"`
	Index  uint64 `json:"index,omitempty"`
	Peer   uint64 `json:"peer,omitempty"`
	Note   string `json:"note,omitempty"`
	Run    int    `json:"run,omitempty"`
	UnixUs int64  `json:"unix_us,omitempty"` // the wall-clock time of TimeUs
}
