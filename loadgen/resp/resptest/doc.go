// Package resptest provides servers with known behavior for testing the load generator. A Server implements SET, GET,
// INCR, CAS and INFO on a map over real TCP, and can stall, return errors, stay silent or close abruptly. By default it
// answers as fast as it can read, so the throughput against it is the generator's own limit.
//
//	s, err := resptest.Start()
//	defer s.Close()
//	s.Answer(func(r resptest.Request) []byte { return redcon.AppendError(nil, "MOVED 0 127.0.0.1:7002") })
//	s.StallFor(100 * time.Millisecond)
//
// It listens only on 127.0.0.1, and does not model a Raft cluster.
package resptest
