// Package operational renders the report content for operational scenarios, which the code calls courses. It shows the
// latency that clients observe during membership changes, snapshot catch-up and restarts.
package operational
