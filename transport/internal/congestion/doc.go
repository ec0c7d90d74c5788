// Package congestion detects connections whose rate is limited by the congestion window because of packet loss.
//
//	TCP_INFO or quic-go's statistics ──► Sample ──► Monitor ──► the limited time per peer, and one warning
//
// The congestion window also limits a connection that saturates its link, but then a queue lengthens the round trip,
// and only more bandwidth helps. The package does not count that case.
//
// An interval between two samples counts as limited if data waited at both of its ends, a packet was lost recently, at
// least a quarter of what the window allows was sent, and the round trip is at most a third above its minimum.
package congestion
