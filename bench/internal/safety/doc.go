// Package safety implements the search for safety violations. Clients that are pinned to every node contend for a few
// keys, while the scenario's faults repeat in a seeded order. Package run then checks the history, as after any run. If
// the system promises the order within a connection, further clients test it with pipelines.
//
// The search measures no latency, so interference on the host changes how many operations it checks, but not its
// verdict. The verdict is invalid if a check did not finish, the cluster did not recover, nothing was tested, or the
// scenario's partitions deposed no leader.
package safety
