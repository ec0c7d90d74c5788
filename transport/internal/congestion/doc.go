// Package congestion detects connections whose rate is limited by the congestion window because of packet loss.
//
//	TCP_INFO or quic-go's statistics ──► Sample ──► Monitor ──► the limited time per peer, and one warning
//
// The congestion window also limits a connection that saturates its link, but then a queue lengthens the round trip,
// and only more bandwidth helps. The package does not count that case.
package congestion
