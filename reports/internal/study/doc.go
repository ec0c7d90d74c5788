// Package study arranges a result for reports: by arm, and within an arm by fault type. It exposes the settings of each
// arm and formats one value per arm for a sentence or a key number. It is independent of the kind of experiment.
package study
