package result

// SummarySchema and ManifestSchema are the schema versions of the JSON files. Readers reject an unknown major version.
const (
	SummarySchema  = "raftmark.summary/1"
	ManifestSchema = "raftmark.manifest/1"
	// csvVersion is the newest known version of the CSV files. It is stored in the manifest, so that the files stay plain
	// CSV. Adding a column does not change it, because columns are found by name.
	csvVersion = 1
)

// Names of the files in a result directory.
const (
	ManifestFile    = "manifest.json"
	ScenarioFile    = "scenario.yaml"
	CalibrationFile = "calibration.json"
	SummaryFile     = "summary.json"
	SummaryCSVFile  = "summary.csv"
	BenchfmtFile    = "benchfmt.txt"
	TimelineFile    = "timeline.csv"
	TrialsFile      = "trials.csv"
	StagesFile      = "stages.csv"
	EventsFile      = "events.jsonl"
	OpsFile         = "ops.csv.gz"
	ReportDir       = "report"
)

// Verdict is the overall outcome of a result, which is the worst outcome among its arms.
type Verdict string

// The verdicts. An overloaded result has VerdictInvalid, and so does an interrupted one, unless it consists of complete
// rounds of a budget. The findings distinguish the cases.
const (
	VerdictOK      Verdict = "ok"
	VerdictInvalid Verdict = "invalid"
	VerdictUnsafe  Verdict = "unsafe"
)

// Quantiles holds order statistics of one sample. The suffix of the enclosing field's name gives the unit. A quantile
// is nil (null in JSON) if the sample is too small to estimate it.
type Quantiles struct {
	N    int      `json:"n"` // the sample size
	Min  *float64 `json:"min"`
	P50  *float64 `json:"p50"`
	P90  *float64 `json:"p90"`
	P95  *float64 `json:"p95"`
	P99  *float64 `json:"p99"`
	P999 *float64 `json:"p999"` // the p99.9
	Max  *float64 `json:"max"`
}

// Summary is the content of summary.json.
type Summary struct {
	Schema      string      `json:"schema"`      // "raftmark.summary/1"
	Verdict     Verdict     `json:"verdict"`     // ok, invalid or unsafe
	Calibration Calibration `json:"calibration"` // a copy of calibration.json
	Arms        []Arm       `json:"arms"`        // one per configuration
	// Findings lists the facts about the validity of each arm. It is never nil in a result from Open.
	Findings []Finding `json:"findings"`
	// Effects lists the effect of each axis, largest ratio first. It is empty in results from earlier releases.
	Effects []Effect `json:"effects"`
	Best    []Best   `json:"best,omitempty"` // the best arm for each metric in Effects
	// Sequential is set if the scenario has a budget.
	Sequential *Sequential `json:"sequential,omitempty"`
	// Gate is the outcome of the scenario's thresholds. It is absent without any, and in results of earlier releases.
	Gate *Gate `json:"gate,omitempty"`
}
