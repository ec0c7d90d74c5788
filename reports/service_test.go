package reports_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// The page of an external service reports what the clients observed, and claims nothing about the nodes' internals.
func TestExternalServicePage(t *testing.T) {
	o := reporttest.Small()
	o.Arms = []string{"system=service"}
	o.Service = []string{"10.0.0.1:6379", "10.0.0.2:6379", "10.0.0.3:6379"}
	dir := cachedReport(t, o).dir
	page := reporttest.Read(t, dir, result.ReportDir, "report.md")
	wantContains(t, page, "3 servers, redis 7.2.4", "an existing service", "10.0.0.2:6379",
		"phases of a failover are not known",
		"--targets 10.0.0.1:6379,10.0.0.2:6379,10.0.0.3:6379", "logs cannot be compared", "Durability: unknown")
	wantOmits(t, page, "share one host", "no first commit", "election timeout", "space-time",
		"the nodes' events", "SIGKILL",
		"heartbeat", "fsync", "estimated minimum", "lasting leader")
}
