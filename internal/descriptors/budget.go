package descriptors

import (
	"net"
	"syscall"
)

const (
	// LimitMin is the lowest limit that a node can live with: without peers and clients it has 31 descriptors open.
	LimitMin = 64
	// share is the part of the limit that is kept for each of: peers, the tables of the log, those of the machine.
	share = 16
	// tablesMax is the most tables that an engine keeps open; one that reads more of them opens them again and again.
	tablesMax = 512
	// passing is how many files more are open while an engine flushes and compacts, and a snapshot is written.
	transientFiles = 16
	// adminShare is the part of the limit that only the admin port can have, beside the above.
	adminShare = 32
)

// Budget says who may have which descriptors; see the package comment.
type Budget struct {
	// Limit is that of the process.
	Limit int
	// Clients and Admin are what the numbers of the connections of these ports stay below.
	Clients, Admin int
	// Tables is how many tables each engine keeps open.
	Tables int
}

// BudgetOf shares out a limit.
func BudgetOf(limit int) Budget {
	each := min(limit/share, tablesMax)
	admin := limit - 3*each - transientFiles
	return Budget{Limit: limit, Clients: admin - min(limit/adminShare, tablesMax), Admin: admin, Tables: max(1, each)}
}

// Bound returns l without the connections whose descriptor is not below a number: they are given to refuse, which must
// not wait, and closed.
func Bound(l net.Listener, below int, refuse func(net.Conn)) net.Listener {
	return &bounded{Listener: l, below: below, refuse: refuse}
}

type bounded struct {
	net.Listener
	below  int
	refuse func(net.Conn)
}

// Accept implements net.Listener.
func (b *bounded) Accept() (net.Conn, error) {
	for {
		conn, err := b.Listener.Accept()
		if err != nil || numberOf(conn) < b.below {
			return conn, err
		}
		b.refuse(conn)
		_ = conn.Close()
	}
}

// numberOf returns the descriptor of a connection, or 0 of one that has none.
func numberOf(conn net.Conn) (number int) {
	if socket, ok := conn.(syscall.Conn); ok {
		if raw, err := socket.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { number = int(fd) }) // it is open
		}
	}
	return number
}
