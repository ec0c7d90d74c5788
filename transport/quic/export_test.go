package quic

// Vanish closes the UDP socket without notifying the peers, as a crash of the process would.
func (t *Transport) Vanish() error { return t.socket.Close() }
