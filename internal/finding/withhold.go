package finding

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// An error can quote another program: the output of a command, the tail of a log or the reply of a server. No search
// finds every name in such text. A site therefore gets only the text that these lists allow.
var (
	// ownDetails are the kinds whose Detail is never an error. raftmark words it, and may quote other findings in it.
	ownDetails = []string{
		LostWriteTimes, LostWriteExample, NotLinearizable, LeftOut, RateNotAchieved, FirstRateMissed, RateNotSustained,
		ClosedLoopStalled, ConcurrencyLimit, LoadLimited, GeneratorLimit, GeneratorLate, LatencyInflated, HostPaused,
		MeasuredAgain, InSlices, StallDiscarded, WholeRuns, LeaderUnplaced, LeaderVaried, WireLate, StorageUnstable,
		NoNewLeader, OldLeaderReturned, StopUnsupported, ReadsMissed,
	}
	// ownValues are the strings that any kind may have in addition to those in its message.
	ownValues = []string{Fault, At, Host, Undisturbed, "clients", "kind", "quantile", "what"}

	// failure matches the ways in which a command or a request can fail. None has room for a name.
	failure = regexp.MustCompile(`\b(?:exit(?:ed with)? status \d{1,3}|` +
		`signal: (?:aborted|broken pipe|bus error|hangup|interrupt|killed|quit|segmentation fault|terminated)|` +
		`terminated by SIG(?:ABRT|BUS|HUP|INT|KILL|PIPE|QUIT|SEGV|TERM)|` +
		`timed out|deadline (?:passed|exceeded)|connection (?:broken|refused|reset)|broken pipe|EOF|` +
		`no space left on device|limit of operations in flight was reached|other reasons|` +
		`HTTP \d{3}|gRPC status \d{1,2}|CLUSTERDOWN|LOADING|MOVED|NOAUTH|OOM|READONLY|TRYAGAIN)\b`)

	clauseStart = regexp.MustCompile(`^|[:;,] |\(`)
)

// Withheld stands for the text that a site omits.
const Withheld = "details not published"

// Failure reduces an error message to the first kind of failure that it names, such as "exit status 1".
func Failure(message string) string {
	switch how := failure.FindString(message); how {
	case message:
		return message
	case "":
		return Withheld
	default:
		return how + ", " + Withheld
	}
}

// WithoutErrors takes a text of raftmark that may quote findings. It ends the text at the first finding that can quote
// an error, and keeps only the [Failure] of the rest, because nothing marks the end of that error.
func WithoutErrors(text string) string {
	for _, separator := range clauseStart.FindAllStringIndex(text, -1) {
		code, values, rest := bestMatch(text[separator[1]:])
		ends := rest == "" || rest == ")" || strings.HasPrefix(rest, "; ") || strings.HasPrefix(rest, " (host ")
		if values != nil && !ends && !slices.Contains(ownDetails, code) {
			return strings.TrimSuffix(text, rest) + ": " + Failure(rest)
		}
	}
	return text
}

// Publishable returns the values of a finding without any text that another program may have produced.
func Publishable(code string, values Values) Values {
	kind := Of(code)
	values = maps.Clone(values)
	for name, value := range values {
		text, isText := value.(string)
		switch {
		case !isText:
		case name == Detail && slices.Contains(ownDetails, code), name == Text && kind.Code != "" && code != Other:
			values[name] = WithoutErrors(text)
		case name == Detail, name == Text:
			values[name] = Failure(text)
		case !slices.Contains(ownValues, name) && !kind.mentions(name):
			delete(values, name)
		}
	}
	return values
}

// mentions reports whether the message has a placeholder for a value.
func (k Kind) mentions(name string) bool {
	return strings.Contains(k.Message, "{"+name+"}") || strings.Contains(k.Message, "{"+name+":")
}
