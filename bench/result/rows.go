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
	P99Us    int64  `csv:"p99_us"` // -1 if fewer than 368 operations completed
	MaxUs    int64  `csv:"max_us"`
}

// OpRow is a row of ops.csv.gz: one operation. Rows are ordered by IntendedUs. All operations from 1 s before a fault
// to the end of its trial are stored. At other times, one in SampledOneIn operations is stored.
type OpRow struct {
	Arm          string `csv:"arm"`
	Kind         string `csv:"kind"` // get, set
	IntendedUs   int64  `csv:"intended_us"`
	SentUs       int64  `csv:"sent_us"` // time of the first attempt; -1 if never sent
	DoneUs       int64  `csv:"done_us"` // -1 if it never completed
	Outcome      string `csv:"outcome"` // ok, failed, unknown, shed
	Attempts     int    `csv:"attempts"`
	Redirects    int    `csv:"redirects"`
	SampledOneIn int    `csv:"sampled_one_in"`
}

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
}
