// Command blind measures the accuracy of the latency diagnosis. Each run has a plant: a known bottleneck that is
// injected without telling the diagnosis. Run it with make test-explain.
//
//	blind record DIR RAFTMARK SEED RUNS   measure the runs that are missing from DIR
//	blind score DIR                       print the page with the confusion matrix; exit with 1 if a target is missed
//	blind list DIR                        print each run with its largest diagnosed causes
//
//	seed ──► plant ──► child process: benchmark ──► DIR/NNN/telemetry.json.gz ──► Diagnose ──► score
//	           └───────────────────────────────────► DIR/NNN/plant.json ───────────────────────────┘
//
// Each block of runs uses every kind of plant once, in a random order and at a random strength. The diagnosis reads
// only the telemetry. If it advises a setting, the run is repeated with that setting in DIR/NNN/advised. The score
// command recomputes each diagnosis, so a change to the diagnosis can be tested on recorded runs.
//
// A run with high CPU steal is moved to DIR/discarded and repeated. The results page counts and scores those attempts
// too.
//
// A plant that needs FUSE or network namespaces falls back to the nodes' own fault injection if the host lacks them.
// The runs need an otherwise idle host.
package main
