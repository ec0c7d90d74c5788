package quic

// Granted returns the buffer sizes in the unit of WantedBytes, without the kernel's allowance for its own bookkeeping.
func (s SocketStatus) Granted() (receiveBytes, sendBytes int) {
	return s.ReceiveBufferBytes / bufferFactor, s.SendBufferBytes / bufferFactor
}
