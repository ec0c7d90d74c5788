package relay

import "github.com/raftmark/raftmark/internal/valid"

// Way is one direction of the link between two hosts. The host number 0 matches any host.
type Way struct {
	From int `json:"from,omitempty"`
	To   int `json:"to,omitempty"`
}

func (w Way) has(other Way) bool {
	return (w.From == 0 || w.From == other.From) && (w.To == 0 || w.To == other.To)
}

func (w Way) validate(errs *valid.Errors, name string) {
	errs.Between(name+"From", w.From, 0, HostMax)
	errs.Between(name+"To", w.To, 0, HostMax)
	errs.Check(w.From == 0 || w.From != w.To, "%sTo: %d, must differ from From", name, w.To)
}

// destination returns the host to which an IPv4 packet is addressed. ok is false for any other packet.
func destination(packet []byte) (host int, ok bool) {
	const target = 16 // offset of the destination address in the header
	if len(packet) < target+4 || packet[0]>>4 != 4 {
		return 0, false
	}
	to := packet[target : target+4]
	host = int(to[3])
	return host, to[0] == 10 && to[1] == 77 && host >= 1 && host <= HostMax
}
