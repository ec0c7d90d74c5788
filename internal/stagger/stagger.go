package stagger

// Share returns the fraction of a period, in [0, 1), by which a node offsets its periodic work. The offsets are spread
// evenly for any cluster size, as long as the node IDs are roughly consecutive.
func Share(node uint64) float64 {
	const goldenRatio = 0x9E3779B97F4A7C15 // 2^64/φ, whose multiples modulo 2^64 are maximally spread
	return float64(node*goldenRatio>>11) / (1 << 53)
}
