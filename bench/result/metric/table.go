package metric

// The names of the metrics that other packages refer to.
const (
	Throughput         = "throughput"
	ResponseP50        = "response.p50"
	ResponseP90        = "response.p90"
	ResponseP95        = "response.p95"
	SlowestOf100       = "slowest_of_100"
	ResponseP99        = "response.p99"
	ReadResponseP50    = "read_response.p50"
	ReadResponseP99    = "read_response.p99"
	WriteResponseP50   = "write_response.p50"
	WriteResponseP99   = "write_response.p99"
	TailMean           = "tail_mean"
	ServiceP50         = "service.p50"
	ServiceP99         = "service.p99"
	CPU                = "cpu"
	Allocations        = "allocations"
	AllocatedBytes     = "allocated_bytes"
	Fsyncs             = "fsyncs"
	Messages           = "messages"
	NetworkBytes       = "network_bytes"
	WrittenBytes       = "written_bytes"
	Syscalls           = "syscalls"
	FsyncsInSeries     = "fsyncs_in_series"
	RoundTripsInSeries = "round_trips_in_series"
	PeakMemory         = "peak_memory"
	DiskUse            = "disk_use"
	TotalThroughput    = "total_throughput"
	Stalls             = "stalls"
	Memory             = "memory"
	Outage             = "outage"
	ReadOutage         = "read_outage"
	Leaderless         = "leaderless"
	LatencyDebt        = "latency_debt"
	CommitP50          = "commit.p50"
	CommitP90          = "commit.p90"
	CommitP99          = "commit.p99"
	Errors             = "errors"
)

// The units.
const (
	PerSecond Unit = "1/s"
	Micros    Unit = "us"
	Millis    Unit = "ms"
	Count     Unit = "1"
	Bytes     Unit = "B"
	OpSeconds Unit = "op*s"
	Fraction  Unit = "share" // 0 to 1
)

// metrics lists all metrics, in the order in which raftmark ab reports them.
var metrics = []Metric{
	{Name: Throughput, Label: "throughput", Unit: PerSecond, HigherIsBetter: true, Robust: true, AB: loaded("ops/s", 0)},
	{Name: TotalThroughput, HigherIsBetter: true, AB: loaded("ops/s", 0)},
	{Name: ResponseP50, Label: "p50 latency", Unit: Micros, Robust: true, AB: &AB{Unit: "µs", Minimum: 1, Load: OpenLoop}},
	{
		Name:  ResponseP99,
		Label: "p99 latency",
		Unit:  Micros,
		Tail:  true,
		AB:    &AB{Unit: "µs", Minimum: 1, Load: OpenLoop, LimitMin: 1},
	},
	{Name: ResponseP90, Label: "p90 latency", Unit: Micros, Secondary: true, Optional: true},
	{Name: ResponseP95, Label: "p95 latency", Unit: Micros, Secondary: true, Optional: true},
	{
		Name:       SlowestOf100,
		Label:      "typical worst latency per 100 operations",
		ShortLabel: "worst per 100",
		Description: "The typical worst latency per 100 operations is the geometric mean of the highest latency among " +
			"each 100 consecutive operations, so one stall barely changes it.",
		Unit:      Micros,
		Tail:      true,
		Secondary: true,
		Optional:  true,
	},
	{
		Name:       TailMean,
		Label:      "mean latency of the slowest 1%",
		ShortLabel: "tail mean",
		Unit:       Micros,
		Tail:       true,
		Secondary:  true,
		Optional:   true,
	},
	{Name: ServiceP50, Label: "p50 latency", Unit: Micros, Robust: true, AB: serial("µs", 1)},
	{Name: ServiceP99, Label: "p99 latency", Unit: Micros, AB: loaded("µs", 1)},
	{Name: Stalls, AB: &AB{Unit: "% of time", Minimum: 0.5, Load: AllLoads, LimitMin: 1}},
	{Name: Memory, AB: &AB{Unit: "MiB", Minimum: 1, Load: AllLoads}},
	{Name: CPU, Label: "CPU time per operation", Unit: Micros, Secondary: true, AB: loaded("µs/op", 0.1)},
	{Name: Allocations, Label: "allocations per operation", Unit: Count, Secondary: true, AB: loaded("/op", 1)},
	{Name: AllocatedBytes, AB: loaded("B/op", 64)},
	{Name: Fsyncs, AB: serial("/commit", 0.1)},
	{Name: Messages, AB: serial("/commit", 0.1)},
	{Name: NetworkBytes, AB: serial("B/commit", 16)},
	{Name: WrittenBytes, AB: serial("B/commit", 16)},
	{Name: Syscalls, AB: serial("/commit", 1)},
	{Name: FsyncsInSeries, AB: serial("", 0.5)},
	{Name: RoundTripsInSeries, AB: serial("", 0.5)},
	{Name: PeakMemory, Label: "peak memory per node", Unit: Bytes, Secondary: true, Optional: true},
	{
		Name:      DiskUse,
		Label:     "disk use per node",
		Unit:      Bytes,
		Secondary: true,
		Optional:  true,
		AB:        &AB{Unit: "MiB", Minimum: 1, Load: AllLoads},
	},
	{
		Name:       CommitP50,
		Label:      "p50 commit latency",
		ShortLabel: "commit p50",
		Unit:       Micros,
		Secondary:  true,
		Optional:   true,
	},
	{Name: CommitP90, Label: "p90 commit latency", Unit: Micros, Secondary: true, Optional: true},
	{Name: CommitP99, Label: "p99 commit latency", Unit: Micros, Secondary: true, Optional: true},
	{Name: Outage, Label: "outage", Unit: Millis},
	{Name: Leaderless, Label: "leaderless time", Unit: Millis},
	{Name: LatencyDebt, Label: "latency debt", Unit: OpSeconds, Secondary: true},
	{Name: ReadOutage, Label: "read outage", Unit: Millis, Secondary: true, Optional: true},
	part(ReadResponseP50, ResponseP50, "p50 read latency"),
	part(ReadResponseP99, ResponseP99, "p99 read latency"),
	part(WriteResponseP50, ResponseP50, "p50 write latency"),
	part(WriteResponseP99, ResponseP99, "p99 write latency"),
	{
		Name:        Errors,
		Label:       "error rate",
		Description: "The error rate is the share of the operations that failed, had an unknown outcome or were shed.",
		Unit:        Fraction,
		Secondary:   true,
	},
}

// part returns the metric that restricts a response time to the reads or the writes.
func part(name, whole, label string) Metric {
	return Metric{
		Name:      name,
		PartOf:    whole,
		Label:     label,
		Unit:      Micros,
		Robust:    whole == ResponseP50,
		Tail:      whole == ResponseP99,
		Secondary: true,
		Optional:  true,
	}
}

// fields lists the stored metrics of each record type, in export order. Each row gives the metric, the struct field,
// and the names in benchfmt.txt, summary.csv and the CI files.
var fields = map[Source][]Field{
	Steady: {
		field(Throughput, "AchievedPerS", "ok/s", "achieved", ""), // not tracked in CI: the rate is an input
		field(ResponseP50, "ResponseUs.P50", "response-p50-sec", "response", "response p50"),
		field(ResponseP99, "ResponseUs.P99", "response-p99-sec", "response", "response p99"),
		field(ServiceP50, "ServiceUs.P50", "service-p50-sec", "service", ""),
		field(ServiceP99, "ServiceUs.P99", "service-p99-sec", "service", ""),
		field(TailMean, "TailMeanUs", "tail-mean-sec", "tail_mean", "tail mean"),
		field(PeakMemory, "PeakMemoryBytes", "peak-memory-B", "peak_memory", "peak memory"),
		field(DiskUse, "DiskBytes", "disk-B", "disk_use", "disk use"),
		field(ReadResponseP50, "ReadResponseUs.P50", "read-response-p50-sec", "read_response", "read response p50"),
		field(ReadResponseP99, "ReadResponseUs.P99", "read-response-p99-sec", "read_response", "read response p99"),
		field(WriteResponseP50, "WriteResponseUs.P50", "write-response-p50-sec", "write_response", "write response p50"),
		field(WriteResponseP99, "WriteResponseUs.P99", "write-response-p99-sec", "write_response", "write response p99"),
		field(CommitP50, "CommitUs.P50", "commit-p50-sec", "commit", "commit p50"),
		field(CommitP99, "CommitUs.P99", "commit-p99-sec", "commit", "commit p99"),
		field(SlowestOf100, "SlowestOf100Us", "slowest-of-100-sec", "slowest_of_100", "slowest of 100"),
	},
	Closed: {
		field(Throughput, "PerS", "op/s", "rate", "rate"),
		field(ServiceP50, "P50Us", "service-p50-sec", "service_p50", "service p50"),
		field(ServiceP99, "P99Us", "service-p99-sec", "service_p99", "service p99"),
		optional(field(CPU, "CPUUsPerOp", "cpu-sec/op", "cpu_per_op", "cpu")),
		optional(field(Allocations, "AllocsPerOp", "allocs/op", "allocs_per_op", "allocations")),
	},
	Knee: {
		field(Throughput, "KneePerS", "op/s", "", ""), // the other exports use the median across runs
	},
	Fault: {
		field(Outage, "OutageMs", "outage-sec", "outage", "outage"),
		field(LatencyDebt, "LatencyDebtOpS", "latency-debt-op-sec", "latency_debt", "latency debt"),
		field(Leaderless, "LeaderlessMs", "leaderless-sec", "leaderless", "leaderless"),
		field(ReadOutage, "ReadOutageMs", "read-outage-sec", "read_outage", "read outage"),
	},
	Open: {
		field(Throughput, "AchievedPerS", "ok/s", "", ""),
		field(ResponseP50, "P50Us", "response-p50-sec", "", "response p50"),
		field(ResponseP99, "P99Us", "response-p99-sec", "", "response p99"),
	},
	Share: {
		field(Throughput, "AchievedPerS", "ok/s", "", ""),
		field(ResponseP50, "P50Us", "response-p50-sec", "", "response p50"),
		field(ResponseP99, "P99Us", "response-p99-sec", "", "response p99"),
		field(ServiceP50, "ServiceP50Us", "service-p50-sec", "", ""),
		field(ServiceP99, "ServiceP99Us", "service-p99-sec", "", ""),
		field(ReadResponseP50, "ReadP50Us", "read-response-p50-sec", "", "read response p50"),
		field(ReadResponseP99, "ReadP99Us", "read-response-p99-sec", "", "read response p99"),
		field(WriteResponseP50, "WriteP50Us", "write-response-p50-sec", "", "write response p50"),
		field(WriteResponseP99, "WriteP99Us", "write-response-p99-sec", "", "write response p99"),
	},
	Exchange: {
		field(ServiceP50, "P50Us", "p50-sec", "", "round trip p50"),
		field(ServiceP99, "P99Us", "p99-sec", "", "round trip p99"),
		field(Throughput, "PerS", "msg/s", "", "rate"),
		field(CPU, "CPUUs", "cpu-sec/msg", "", "cpu"),
		field(Allocations, "Allocs", "allocs/msg", "", ""),
		field(NetworkBytes, "SocketBytes", "wire-B/msg", "", ""),
	},
	Step: {
		field(Outage, "OutageMs", "outage-sec", "", "outage"),
		field(ResponseP50, "ResponseUs.P50", "response-p50-sec", "", "response p50"),
		field(ResponseP99, "ResponseUs.P99", "response-p99-sec", "", "response p99"),
		field(ReadResponseP50, "ReadResponseUs.P50", "read-response-p50-sec", "", "read response p50"),
		field(ReadResponseP99, "ReadResponseUs.P99", "read-response-p99-sec", "", "read response p99"),
		field(WriteResponseP50, "WriteResponseUs.P50", "write-response-p50-sec", "", "write response p50"),
		field(WriteResponseP99, "WriteResponseUs.P99", "write-response-p99-sec", "", "write response p99"),
	},
}
