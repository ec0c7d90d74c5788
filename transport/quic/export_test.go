package quic

// SimulateCrash closes the UDP socket without notifying the peers, as a crash of the process would.
func (t *Transport) SimulateCrash() error { return t.socket.Close() }
