package scraped

import "slices"

// Quantity is a measurement in seconds, bytes or events. docs/reference/system-files.md defines each.
type Quantity string

// The quantities that a system file can map.
const (
	LogFsync       Quantity = "log_fsync"
	StateCommit    Quantity = "state_commit"
	PeerRoundTrip  Quantity = "peer_round_trip"
	HasLeader      Quantity = "has_leader"
	IsLeader       Quantity = "is_leader"
	IsLearner      Quantity = "is_learner"
	LeaderChanges  Quantity = "leader_changes"
	PeersConnected Quantity = "peers_connected"
	SendFailures   Quantity = "send_failures"
	Writes         Quantity = "writes"
	Pending        Quantity = "pending_proposals"
	CommitIndex    Quantity = "commit_index"
	AppliedIndex   Quantity = "applied_index"
	BytesSent      Quantity = "bytes_sent"
	RequestBytes   Quantity = "request_bytes"
	CPU            Quantity = "cpu"
	GC             Quantity = "gc"
	DatabaseSize   Quantity = "db_size"
	DatabaseQuota  Quantity = "db_quota"
	Requests       Quantity = "requests"
	FailedRequests Quantity = "failed_requests"
	SlowRequests   Quantity = "slow_requests"
	RequestTime    Quantity = "request_time"
	DefragTime     Quantity = "defrag_time"
	DefragRunning  Quantity = "defrag_running"
	WatchEvents    Quantity = "watch_events"
	Revision       Quantity = "revision"
	ExpiredLeases  Quantity = "expired_leases"
)

// The quantities that raftmark reads from /proc if it started the server.
const (
	Running    Quantity = "running"     // the CPU time of the member's current threads
	RunQueue   Quantity = "run_queue"   // the time that those threads waited for a CPU
	IOPressure Quantity = "io_pressure" // the time in which any task on the host waited for I/O
)

// Mappable returns the quantities that a system file can map.
func Mappable() []Quantity {
	return []Quantity{LogFsync, StateCommit, PeerRoundTrip, HasLeader, IsLeader, LeaderChanges, PeersConnected,
		SendFailures, Writes, Pending, CommitIndex, AppliedIndex, BytesSent, RequestBytes, CPU, GC,
		DatabaseSize, DatabaseQuota, Requests, FailedRequests, SlowRequests, RequestTime, DefragTime, DefragRunning,
		WatchEvents, IsLearner, Revision, ExpiredLeases}
}

// Cluster is one observation. The scrapes with the same index were taken concurrently.
type Cluster struct {
	Guidance
	Members []Member `json:"members"`
}

// Guidance is what a server's documentation recommends.
type Guidance struct {
	Limits map[Quantity]Limit `json:"limits,omitempty"`
	Advice map[string]string  `json:"advice,omitempty"` // by cause code
}

// Limit is the maximum p99 of a duration, or the maximum share of the database's quota.
type Limit struct {
	Max    float64 `json:"max"`
	Source string  `json:"source"`
}

// Member is one server.
type Member struct {
	Address string   `json:"address"`
	Scrapes []Scrape `json:"scrapes"`
	// Pings has the response times of a trivial request, in seconds.
	Pings []float64 `json:"pings,omitempty"`
	// Lists has the lists that the member returned at the end of the observation.
	Lists map[List][]Item `json:"lists,omitempty"`
}

// List names a list that a server returns outside its metrics.
type List string

// The lists.
const (
	Alarms  List = "alarms"
	Members List = "members"
)

// Item is an alarm, or a member of the cluster's configuration.
type Item struct {
	Name      string `json:"name"`
	Unstarted bool   `json:"unstarted,omitempty"`
	Learner   bool   `json:"learner,omitempty"`
}

// Scrape is one reading of a member's metrics.
type Scrape struct {
	At     float64            `json:"at_s"` // since the start of the observation
	Error  string             `json:"error,omitempty"`
	Pinged bool               `json:"pinged,omitempty"` // the member answered a ping before the next scrape
	Values map[Quantity]Value `json:"values,omitempty"`
	// Hung is set if the member accepted the request, but did not reply in time.
	Hung bool `json:"hung,omitempty"`
	// Took is the duration of the scrape, and PingMax the longest wait for a ping before the next scrape. Both include
	// the observer's own stalls, which therefore appear at all members.
	Took    float64 `json:"took_s,omitempty"`
	PingMax float64 `json:"ping_max_s,omitempty"`
}

// Value is the sum of the series of one quantity.
type Value struct {
	Series int     `json:"series,omitempty"`
	Sum    float64 `json:"sum"`
	// Count is the number of observations of a histogram or a summary.
	Count   float64  `json:"count,omitempty"`
	Buckets []Bucket `json:"buckets,omitempty"` // ascending, without +Inf
}

// Bucket counts the observations up to Max.
type Bucket struct {
	Max   float64 `json:"le"`
	Count float64 `json:"n"`
}

// Add adds factor times other to v. It ignores the buckets of other whose bounds differ from those of v.
func (v *Value) Add(other Value, factor float64) {
	v.Sum += factor * other.Sum
	v.Count += factor * other.Count
	for i, b := range other.Buckets {
		if i == len(v.Buckets) {
			v.Buckets = append(v.Buckets, Bucket{Max: b.Max})
		}
		if v.Buckets[i].Max == b.Max {
			v.Buckets[i].Count += factor * b.Count
		}
	}
}

// Mean returns the mean observation, or 0 if there is none.
func (v Value) Mean() float64 {
	if v.Count <= 0 {
		return 0
	}
	return v.Sum / v.Count
}

// Quantile returns the bounds of the bucket that contains a quantile. Beyond the last bucket, high is 0.
func (v Value) Quantile(q float64) (low, high float64) {
	for _, b := range v.Buckets {
		if b.Count >= q*v.Count {
			return low, b.Max
		}
		low = b.Max
	}
	return low, 0
}

// Above returns the number of observations that certainly exceeded a limit.
func (v Value) Above(limit float64) float64 {
	if i := slices.IndexFunc(v.Buckets, func(b Bucket) bool { return b.Max >= limit }); i >= 0 {
		return v.Count - v.Buckets[i].Count
	}
	return 0
}

// Last returns the latest value of a quantity, or false if no scrape has it.
func (m *Member) Last(q Quantity) (Value, bool) {
	for _, s := range slices.Backward(m.Scrapes) {
		if v, ok := s.Values[q]; ok {
			return v, true
		}
	}
	return Value{}, false
}

// Increase returns the growth of a counter, a histogram or a summary, and whether it was reset. A series that appears
// during the observation starts at zero.
func (m *Member) Increase(q Quantity) (total Value, reset bool) {
	var before *Value
	for _, s := range m.Scrapes {
		now, ok := s.Values[q]
		if s.Error != "" || (!ok && before != nil) {
			continue
		}
		if before != nil {
			total.Add(now, 1)
			if now.Sum < before.Sum || now.Count < before.Count {
				reset = true
			} else {
				total.Add(*before, -1)
			}
		}
		before = &now
	}

	return total, reset
}

// Seconds returns the time from the first to the last successful scrape.
func (m *Member) Seconds() float64 {
	ok := slices.DeleteFunc(slices.Clone(m.Scrapes), func(s Scrape) bool { return s.Error != "" })
	if len(ok) == 0 {
		return 0
	}
	return ok[len(ok)-1].At - ok[0].At
}

// Rate returns the increase of a quantity per second.
func (m *Member) Rate(q Quantity) float64 {
	v, _ := m.Increase(q)
	return Value{Sum: v.Sum, Count: m.Seconds()}.Mean()
}
