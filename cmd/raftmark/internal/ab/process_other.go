//go:build !linux

package ab

func processCounts([]int) map[string]float64 { return map[string]float64{} }

func peakMemory([]int) map[string]float64 { return map[string]float64{} }
