package space

import (
	"fmt"

	"github.com/raftmark/raftmark/loadgen/connpool"
)

func (s *watched) freeConnections() int { return int(max(0, s.first.ClientsMax-s.first.Clients)) }

// checkConnections returns an error if the loads could lock the server's other clients out.
func (g *Guard) checkConnections(s *watched) error {
	free := s.freeConnections()
	allowed := int(freeShare * float64(free))
	if s.maxData > 0 {
		allowed = free
	}

	for _, l := range g.opts.Loads {
		if s.first.ClientsMax > 0 && l.connections() > allowed {
			return fmt.Errorf("not enough connections on %s: the load needs %d, but it may take only %d, with %d of %d "+
				"free (maxclients); lower --conns or --clients, or raise maxclients (--%s allows all free ones)",
				s.Address, l.connections(), allowed, free, s.first.ClientsMax, Flag)
		}
	}
	return nil
}

// LimitPool keeps a pool from growing, as it does in a stall, beyond the connections that the servers can spare. The
// connections that the loads are known to need have been admitted, and always remain.
func (g *Guard) LimitPool(size connpool.Size) connpool.Size {
	if g == nil {
		return size
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	spare := connpool.ConnsMax
	for _, s := range g.servers {
		if s.first.ClientsMax > 0 {
			spare = min(spare, int(freeShare*float64(s.freeConnections())))
		}
		if s.InMemory && s.writtenMax() == smallTotal {
			spare = min(spare, smallTotal/connectionBytes)
		}
	}
	if spare == connpool.ConnsMax {
		return size
	}

	for _, l := range g.opts.Loads {
		size.Limit = max(size.Limit, spare, l.connections())
	}
	return size
}
