// Package collect reads the telemetry of running nodes through their admin ports, for package diagnosis.
//
//	Source per node ──► Collector (polls, keeps the bytes) ──► Journals ──► diagnosis.Digest
//
// Example, for a running cluster:
//
//	seen, err := collect.Cluster(ctx, []string{"127.0.0.1:7201"}, access.Credentials{}, 5*time.Second)
//	d := seen.Diagnose()
//
// A collector decodes nothing until it stops, and polls only as often as the nodes' buffers require, so that it
// disturbs a measurement as little as possible.
package collect
