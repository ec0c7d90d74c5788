// Command blind measures the accuracy of raftmark explain. Each run has a plant: a known cause that is injected without
// telling the diagnosis. Run it with make test-explain or make test-explain-etcd.
//
//	blind record DIR RAFTMARK SYSTEM SEED [PLANTS]   record the runs that are missing from DIR
//	blind list DIR [RAFTMARK]    print each run with its verdict and its clients' latency
//	blind score DIR [RAFTMARK]   print the results page; exit with 1 if a target is missed
//
//	seed ──► plant ──► cluster under load ──► raftmark explain --json ──► DIR/NAME/input, DIR/NAME/run.json ──► score
//
// SYSTEM is raftmark or etcd. PLANTS is a regular expression for the names of the runs.
// A run's name is its kind and a number, so -1 selects one run of each kind. With RAFTMARK, list and score
// diagnose the stored inputs again with that executable. docs/contributing/diagnosis.md defines the verdicts.
//
// An etcd run uses the etcd on PATH, and is stored in DIR/NAME@VERSION, so one DIR can hold several versions.
// A run whose setup fails is attempted up to three times. If it still fails, the other runs continue.
//
// The verdicts depend only on the JSON output of explain. Choose a plant's strength by the clients' latency, and never
// by the diagnosis.
//
// Recording needs an idle Linux host, FUSE, network namespaces and permission to create cgroups. All traffic stays in a
// new network namespace.
//
// # Targets
//
// For raftmark, at least 90 of 100 runs must be right, and at most 3 wrong; 12 controls are counted separately. For
// each version of etcd, at least 85% must be right and at most 1 wrong, each within 30 s. No plant may get "nothing is
// wrong", and only the load may change the revision.
//
// An advised setting is tested in the first run of each bench- kind. It counts as helpful if it lowers the clients'
// latency by 25% with the plant still in place. Advice that only changes a planted setting does not count, and advice
// without a setting is not tested.
package main
