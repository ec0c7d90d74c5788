package resp

import (
	"bytes"
	"net"
	"strings"

	"github.com/tidwall/redcon"
)

// verdict classifies the reply to an attempt.
type verdict uint8

const (
	served     verdict = iota // succeeded
	moved                     // not applied: another node is the leader
	leaderless                // not applied: the node knows that there is no leader
	loading                   // not applied: the node is not ready, and may then consider itself the leader
	tryAgain                  // not applied: temporarily unavailable
	readOnly                  // not applied: the node is a replica, and the reply has no master address
	denied                    // not applied: authentication is missing or failed
	unknown                   // may have been applied
	refused                   // not applied: permanent error, which is not retried
)

// classify returns the verdict for a reply, based on its error code.
func classify(reply redcon.RESP) verdict {
	if reply.Type != redcon.Error {
		return served
	}

	code, _, _ := bytes.Cut(reply.Data, []byte(" "))
	switch string(code) {
	case "MOVED":
		return moved
	case "CLUSTERDOWN", "MASTERDOWN":
		return leaderless
	case "LOADING":
		return loading
	case "READONLY":
		return readOnly
	case "NOAUTH", "WRONGPASS":
		return denied
	case "TRYAGAIN", "ASK": // ASK: the key's slot is migrating to another node
		return tryAgain
	case "UNKNOWN":
		return unknown
	default:
		return refused
	}
}

// movedTo returns the address in a "MOVED slot host:port" reply, or "" if there is none. from is the address of the
// replying node, whose host is used if the reply's host is empty or "?". Redis writes IPv6 addresses without brackets.
func movedTo(reply []byte, from string) string {
	fields := strings.Fields(string(reply))
	if len(fields) != 3 {
		return ""
	}
	colon := strings.LastIndexByte(fields[2], ':')
	if colon < 0 || colon+1 == len(fields[2]) {
		return ""
	}
	host := strings.Trim(fields[2][:colon], "[]")
	port := fields[2][colon+1:]
	if host == "" || host == "?" {
		host, _, _ = net.SplitHostPort(from)
	}
	return net.JoinHostPort(host, port)
}

// lengthDigitsMax is the maximum number of digits in the length of a bulk reply.
const lengthDigitsMax = 10

// nextReply parses the first reply in b. n is its length, or 0 if it is incomplete. ok is false if b cannot be the
// start of a reply to SET, GET, INCR or CAS.
//
// The header is checked first, because redcon.ReadNextRESP returns 0 for both incomplete and malformed input, and
// panics on a bulk length near 2^63.
func nextReply(b []byte) (n int, reply redcon.RESP, ok bool) {
	if len(b) == 0 {
		return 0, reply, true
	}

	end := bytes.IndexByte(b, '\n')
	switch redcon.Type(b[0]) {
	case redcon.Integer, redcon.String, redcon.Error:
	case redcon.Bulk:
		if digits := end - 2; digits > lengthDigitsMax || (end < 0 && len(b) > lengthDigitsMax+2) {
			return 0, reply, false
		}
	default:
		return 0, reply, false
	}

	if end < 0 {
		return 0, reply, true
	}

	n, reply = redcon.ReadNextRESP(b)
	if n == 0 && redcon.Type(b[0]) != redcon.Bulk {
		return 0, reply, false // the line is complete but malformed
	}
	return n, reply, true
}
