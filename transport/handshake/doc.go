// Package handshake limits the CPU time that inbound TLS handshakes take from the rest of a process.
//
// Go's scheduler has no priorities. If a thousand clients connect at once, a heartbeat waits in the run queue behind a
// thousand key exchanges and signatures. A [Limiter] lets only a few handshakes compute at a time, and the others wait
// outside the run queue, in arrival order. A handshake that waits for its client holds no slot, so silent connections
// delay no others.
package handshake
