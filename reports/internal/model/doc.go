// Package model organizes a result for reporting: by arm, and within an arm by fault kind. It exposes the settings of
// each arm and formats per-arm values for sentences and headline numbers. It works for every kind of experiment.
package model
