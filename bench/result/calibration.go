package result

// Calibration holds the host's disk, network and timer latencies, measured before the first run. It is the content of
// calibration.json.
type Calibration struct {
	// FsyncUs is the time to write 512 B and call fdatasync in the data directory.
	FsyncUs Quantiles `json:"fsync_us"`
	// RTTUs is the round trip of a 256 B TCP echo on loopback.
	RTTUs Quantiles `json:"rtt_us"`
	// Transports has the round trip of each transport that the arms use. It is empty in older results.
	Transports []TransportRTT `json:"transports,omitempty"`
	// TimerLateUs is the wake-up delay of the load generator's timer.
	TimerLateUs Quantiles `json:"timer_late_us"`
	// GeneratorMaxPerS is the maximum rate of the load generator, in operations per second.
	GeneratorMaxPerS float64 `json:"generator_max_per_s"`
	// DurabilityClass is "fsync", or "volatile" if synced data may not survive a power failure.
	DurabilityClass string `json:"durability_class"`
	// Storage describes the disk of the data directory.
	Storage Storage `json:"storage"`
}

// TransportRTT holds the round trip times of a transport between two nodes, with one message in flight.
type TransportRTT struct {
	Name         string `json:"name"`           // tcp, tls or quic
	PayloadBytes int    `json:"payload_bytes"`  // the size of the entry in each append
	Link         string `json:"link,omitempty"` // the emulated link conditions, if any
	// RTTUs is the time from sending an append to receiving its acknowledgement.
	RTTUs Quantiles `json:"rtt_us"`
	// HeartbeatRTTUs is the round-trip time of a heartbeat, which uses a separate lane.
	HeartbeatRTTUs Quantiles `json:"heartbeat_rtt_us"`
}
