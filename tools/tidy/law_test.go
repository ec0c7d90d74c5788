package tidy

// importRule restricts the imports of the directories listed in the field In. They must not import a path that matches
// Deny, unless the path also matches Except.
type importRule struct {
	Name string
	// In lists directories. "a/..." matches a and everything below it, and "..." matches the whole tree.
	In []string
	// NotIn lists directories that are exempt from the rule.
	NotIn []string
	// Deny lists forbidden import paths, and supports "/..." too. Paths in this module have the form "./raft/...".
	Deny []string
	// Only, if not nil, is an allowlist: every other import is denied.
	Only []string
	// Except lists import paths that are allowed although they match Deny.
	Except []string
	// Tests applies the rule to _test.go files too.
	Tests bool
	// Reach extends the rule to packages that are imported indirectly, through other packages of this module.
	Reach bool
	Why   string
}

// raftCoreAllowedImports lists the packages that the Raft core may import. They use no clocks, files, sockets or locks.
// From math/rand/v2, the Raft core may use only seeded sources (see checkRandomness).
var raftCoreAllowedImports = []string{
	"bytes", "cmp", "encoding/binary", "errors", "fmt", "hash/crc32", "iter", "math", "math/bits", "math/rand/v2",
	"slices", "sort", "strconv", "strings",
	"./internal/invariant", "./internal/valid", "./raft/internal/quorum", "./raft/progress",
}

// Groups of packages that several import rules refer to.
var (
	systemUnderTest = []string{
		"./raft/...", "./transport/...", "./storage/...", "./kv/...", "./machine/...", "./server/...", "./sim/...",
	}
	// sharedTables are tables without dependencies, which name things that results record.
	sharedTables = []string{"./transport/transportkind", "./loadgen/connpool"}
	// experiments lists the packages that each implement one kind of experiment, as import paths for importRule.Deny.
	experiments = []string{
		"./bench/internal/trials", "./bench/internal/operational", "./bench/internal/saturation", "./bench/internal/capacity",
		"./bench/internal/inproc", "./bench/internal/transports", "./bench/internal/elections", "./bench/internal/safety",
	}
)

// importRules encodes the architecture rules L1 to L4 of docs/architecture.md and the project's other import
// conventions, as far as they do not follow from the layers.
var importRules = []importRule{
	{
		Name: "L1",
		In:   []string{"raft", "raft/internal/quorum", "raft/progress", "internal/valid"},
		Only: raftCoreAllowedImports,
		Why: "the core is pure: its only inputs are ticks, messages and a seeded random source, and it uses no I/O, " +
			"locks, logging or goroutines",
	},
	{
		Name: "L1",
		In:   []string{"raft/simworld"},
		Only: append([]string{"maps", "time", "./raft", "./raft/chronicle"}, raftCoreAllowedImports...),
		Why:  "the simulated world is pure, like the Raft core: the caller supplies time, randomness and the state machine",
	},
	{
		Name:  "L2",
		In:    []string{"transport/...", "storage/..."},
		Deny:  []string{"./raft/replica"},
		Reach: true,
		Why:   "transport and storage use only raft's types; the replica defines the interfaces that they implement",
	},
	{
		Name:  "L2",
		In:    []string{"kv/...", "machine/..."},
		Deny:  []string{"./raft/replica", "./transport/..."},
		Reach: true,
		Why:   "the state machine must not depend on the replica or the network",
	},
	{
		Name:  "L3",
		In:    []string{"loadgen/..."},
		Deny:  append([]string{"./bench/...", "./reports/..."}, systemUnderTest...),
		Tests: true,
		Reach: true,
		Why:   "the load generator measures any Redis server, so it must not depend on our server, bench or reports",
	},
	{
		Name:   "L3",
		In:     []string{"reports/..."},
		Deny:   append([]string{"./loadgen/...", "./internal/clock"}, systemUnderTest...),
		Except: sharedTables,
		Tests:  true,
		Reach:  true,
		Why:    "a report is a pure function of a result directory and must not depend on the system under test",
	},
	{
		Name: "L3",
		In:   []string{"reports/..."},
		Deny: []string{"./bench/..."},
		Except: []string{
			"./bench/result/...", "./bench/analysis/...", "./bench/fault/faultkind", "./bench/scenario/scenariodoc",
		},
		Tests: true,
		Why:   "reports may import the results of bench, their analysis and its tables, but nothing that measures",
	},
	{
		Name: "L3",
		In:   []string{"reports/internal/..."},
		Deny: []string{"./reports/internal/chapter/..."},
		Why:  "a chapter renders the report section for one kind of experiment: only package reports may import a chapter",
	},
	{
		Name:   "L3",
		In:     []string{"bench/result/..."},
		Deny:   append([]string{"./loadgen/..."}, systemUnderTest...),
		Except: sharedTables,
		Reach:  true,
		Why:    "the result format is the interface between measuring and reporting, and must depend on neither",
	},
	{
		Name: "truth",
		In:   []string{"tools/accuracy"},
		Deny: []string{"./...", "github.com/...", "golang.org/x/perf/...", "gonum.org/..."},
		Why:  "the known answers must share no timing or statistics code with the program that they check",
	},
	{
		Name: "kinds",
		In:   []string{"bench/internal/..."},
		Deny: experiments,
		Why:  "only package bench may import an experiment package; other experiments and shared packages must not",
	},
	{
		Name: "kinds",
		In:   []string{"bench/scenario"},
		Deny: []string{"./bench/internal/..."},
		Why:  "a scenario is data: it must not depend on the code that runs it",
	},
	{
		Name:  "kinds",
		In:    []string{"bench/internal/audit", "bench/internal/sut", "bench/internal/experiment"},
		Deny:  []string{"./bench/internal/run"},
		Tests: true,
		Why:   "package run uses audit, sut and experiment, so they must not import it",
	},
	{
		Name:  "kinds",
		In:    []string{"bench/internal/sut", "bench/internal/experiment"},
		Deny:  []string{"./bench/internal/audit"},
		Tests: true,
		Why:   "package audit checks the cluster that sut operates, so sut and experiment must not import it",
	},
	{
		Name:  "kinds",
		In:    []string{"bench/internal/experiment"},
		Deny:  []string{"./bench/internal/sut"},
		Tests: true,
		Why:   "package sut starts the cluster of an experiment, so experiment must not import it",
	},
	{
		Name: "kinds",
		In:   []string{"bench/internal/observe"},
		Deny: []string{"./bench/internal/...", "./bench/cluster", "os", "net/..."},
		Why:  "package observe must be pure, so that the same operation records always produce the same statistics",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"transport/quic"},
		Deny:  []string{"github.com/quic-go/quic-go/..."},
		Tests: true,
		Why:   "only transport/quic may import quic-go",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"transport/internal/fec"},
		Deny:  []string{"github.com/klauspost/reedsolomon/..."},
		Tests: true,
		Why:   "only transport/internal/fec may import reedsolomon",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"transport/internal/wire"},
		Deny:  []string{"github.com/klauspost/compress/..."},
		Tests: true,
		Why:   "only transport/internal/wire may import S2, so that all transports share its limits",
	},
	{
		Name: "L4",
		In:   []string{"..."},
		NotIn: []string{
			"storage/pebble", "storage/segments", "storage/internal/watermark", "storage/faultfs", "storage/snapshot",
			"storage/hookfs", "kv", "storage/statefile", "storage/crashfs", "storage/sweep",
			"server/wholetest", "storage/pace", "storage/datafiles",
		},
		Deny:  []string{"github.com/cockroachdb/pebble/v2/..."},
		Tests: true,
		Why: "only storage/pebble and kv use Pebble; the node's other storage packages and their test helpers " +
			"may import it for its file system interface",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"cmd/raftmark", "cmd/loadcommand"},
		Deny:  []string{"github.com/spf13/cobra/...", "github.com/spf13/pflag/..."},
		Tests: true,
		Why: "only cmd/raftmark and loadcommand (the load command, which a second program also uses) " +
			"may parse flags",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"server/...", "loadgen/resp/..."},
		Deny:  []string{"github.com/tidwall/redcon/..."},
		Why:   "only the server and loadgen/resp speak the Redis protocol",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"bench/system/natsclient"},
		Deny:  []string{"github.com/nats-io/..."},
		Why:   "only the benchmark client for NATS uses the NATS library",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"bench/system/driver"},
		Deny:  []string{"google.golang.org/grpc/..."},
		Why:   "only the driver of system files speaks gRPC",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"server"},
		Deny:  []string{"github.com/prometheus/client_golang/..."},
		Why:   "only package server exports metrics, on its admin port",
	},
	{
		Name: "L4",
		In:   []string{"..."},
		Deny: []string{"github.com/redis/go-redis/v9/..."},
		Why:  "the Redis client library is only for compatibility tests, and not a part of the product",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"reports/...", "internal/stats"},
		Deny:  []string{"gonum.org/v1/plot/...", "gonum.org/v1/gonum/..."},
		Tests: true,
		Why:   "only reports draws charts, and statistics belong in internal/stats",
	},
	{
		Name:   "bench",
		In:     []string{"bench/analysis/..."},
		Deny:   []string{"os/exec", "./server/...", "./loadgen/...", "./bench/..."},
		Except: []string{"./bench/result/...", "./bench/analysis/...", "./bench/fault/faultkind"},
		Why:    "analysis reads stored results; it does not measure",
	},
	{
		Name:  "bench",
		In:    []string{"bench/system/...", "bench/host/...", "bench/cluster", "bench/fault/..."},
		Deny:  []string{"./bench", "./bench/internal/..."},
		Reach: true,
		Why:   "these packages operate systems and hosts for any experiment, so they must not depend on one",
	},
	{
		Name:  "L4",
		In:    []string{"..."},
		NotIn: []string{"bench/check", "sim", "reports/witness"},
		Deny:  []string{"github.com/anishathalye/porcupine/..."},
		Why:   "only bench/check and the simulator check linearizability, and reports/witness draws the result",
	},
	{
		Name:  "globals",
		In:    []string{"..."},
		NotIn: []string{"cmd/raftmark", "tools/accuracy"},
		Deny:  []string{"log", "flag", "expvar"},
		Why:   "the standard logger, flag set and expvar registry are global state; take a *slog.Logger in Options",
	},
	{
		Name:  "globals",
		In:    []string{"..."},
		Deny:  []string{"math/rand", "unsafe", "C"},
		Tests: true,
		Why:   "use a seeded math/rand/v2 source for randomness; the project uses neither unsafe nor cgo",
	},
}
