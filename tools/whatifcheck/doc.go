// Command whatifcheck measures the prediction error of package whatif. Run it with make test-what-if.
//
//	whatifcheck DIR RAFTMARK SEED
//
// It uses the seed to draw 20 combinations of fsync latency, round-trip time and rate. For each, it predicts the
// latency from a run without injected delays at the same rate, and then measures the actual latency. It writes
// DIR/validation.json, and exits with 1 if fewer than 18 predictions are within the tolerance. Existing runs in DIR are
// reused.
//
// To publish a validation, copy that file to bench/analysis/whatif. After a change to the model, use a new seed.
package main
