// Package effects shows how the axes of an experiment (the settings that it varies) affect the metrics. It produces a
// headline, ranked tables, an effect plot and a heat map for every kind of experiment. All comparisons come from
// package analysis, so they all use the same statistical test, which package stats implements.
package effects
