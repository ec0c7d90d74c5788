package metric

import "regexp"

var (
	withoutHints = regexp.MustCompile(`^disconnect_hints=false,(transport=\w+)$`)
	withoutRTT   = regexp.MustCompile(`^batching=\w+,pipelining=\w+$`)
)

// ArmNames returns the names under which the metrics of an arm are exported, beginning with its own. If an earlier
// release measured the same settings under another name, that name follows. linkDelay and sync are the values of the
// scenario's keys link.delay and sync.
func ArmNames(scenario, arm, linkDelay, sync string) []string {
	switch {
	case scenario == "standard" && withoutHints.MatchString(arm):
		return []string{arm, withoutHints.ReplaceAllString(arm, "$1")}
	case scenario == "batching-pipelining" && withoutRTT.MatchString(arm) && linkDelay == "5ms":
		return []string{arm, arm + ",rtt=10ms"}
	case scenario == "storage" && arm == "log=pebble" && sync == "fsync":
		return []string{arm, "durability=fsync"}
	case scenario == "storage" && arm == "log=mem":
		return []string{arm, "durability=mem"}
	}
	return []string{arm}
}
