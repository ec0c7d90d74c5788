package descriptors

import (
	"net"
	"syscall"
)

const (
	// LimitMin is the lowest descriptor limit that a node supports. A node without peers or clients uses 31 descriptors.
	LimitMin = 64
	// Peers, the log's SSTables and the state machine's SSTables each get 1/share of the limit.
	share = 16
	// tablesMax is the maximum number of SSTables that a storage engine keeps open. It reopens the others on demand.
	tablesMax = 512
	// transientFiles is the number of extra files that are open during flushes, compactions and snapshots.
	transientFiles = 16
	// A further 1/adminShare of the limit is reserved for the admin port.
	adminShare = 32
)

// Budget partitions the file descriptor limit; see the package comment.
type Budget struct {
	// Limit is the process's file descriptor limit.
	Limit int
	// Clients and Admin are exclusive upper bounds on the descriptor numbers of client and admin connections.
	Clients, Admin int
	// Tables is the number of SSTables that each storage engine keeps open.
	Tables int
}

// BudgetOf returns the budget for a limit.
func BudgetOf(limit int) Budget {
	each := min(limit/share, tablesMax)
	admin := limit - 3*each - transientFiles
	return Budget{Limit: limit, Clients: admin - min(limit/adminShare, tablesMax), Admin: admin, Tables: max(1, each)}
}

// Bound returns a listener that accepts only connections whose descriptor number is less than the given bound. For any
// other connection, it calls refuse, which must not block, and then closes the connection.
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

// numberOf returns the descriptor of a connection, or 0 if it has none.
func numberOf(conn net.Conn) (number int) {
	if socket, ok := conn.(syscall.Conn); ok {
		if raw, err := socket.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { number = int(fd) }) // cannot fail on an open connection
		}
	}
	return number
}
