// Command whatifcheck measures the error of package whatif. make test-what-if runs it.
//
//	whatifcheck DIR RAFTMARK SEED
//
// It draws 20 settings of fsync, round trip and rate from the seed. It predicts each from a run without delays at the
// same rate, and then runs the setting. It writes DIR/validation.json, and exits with 1 if fewer than 18 predictions
// are within the tolerance. Runs that DIR already has are not repeated.
//
// To publish a validation, copy that file to internal/commands/whatif. After a change to the model, use a new seed.
package main
