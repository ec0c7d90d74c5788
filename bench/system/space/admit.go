package space

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/raftmark/raftmark/internal/exit"
)

const mib = 1 << 20

// override names the flag without a size, because such a size harms the server.
const override = "a --" + Flag + " above the free space overrides this, " +
	"and the server then evicts keys or rejects writes"

// admit returns an error for the first server on which the planned loads may not fit.
func (g *Guard) admit() error {
	for _, s := range g.servers {
		if err := cmp.Or(g.checkRead(s), g.checkConnections(s), g.checkSpace(s)); err != nil {
			return err
		}
	}
	return nil
}

// checkRead returns an error if nothing would limit the loads on a server that may have a limit. Some of the servers
// may be down on purpose. Each of them gets its allowance when it replies.
func (g *Guard) checkRead(s *watched) error {
	someRead := slices.ContainsFunc(g.servers, func(other *watched) bool { return !other.unread() })
	if !s.unread() || g.opts.MaxData > 0 || (someRead && unreachable(s.failure)) {
		return nil
	}
	return fmt.Errorf("cannot read the free space of %s: %w; fix that, or limit the load with a --%s below the free space",
		s.Address, exit.OneLine(s.failure), Flag)
}

// unreachable reports whether err means that a server accepts no connection, or is silent.
func unreachable(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return errors.Is(err, context.DeadlineExceeded) || (ok && (op.Op == "dial" || op.Timeout()))
}

// checkConnections returns an error if the loads could lock the server's other clients out.
func (g *Guard) checkConnections(s *watched) error {
	free := max(0, s.first.ClientsMax-s.first.Clients)
	allowed := int(freeShare * float64(free))
	if g.opts.MaxData > 0 {
		allowed = int(free)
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

// checkSpace returns an error if the loads need more than the server's allowance.
func (g *Guard) checkSpace(s *watched) error {
	need := g.need(s, func(l Load) float64 { return max(1, l.Operations) })
	if need <= s.allowance {
		return nil
	}

	if slices.ContainsFunc(g.opts.Loads, func(l Load) bool { return l.Operations == 0 }) {
		return g.limitError(s, "the load needs at least "+formatBytes(need), need, false)
	}
	return g.limitError(s, "the load needs about "+formatBytes(need), need, true)
}

// need returns the space that the loads take on a server with the given numbers of operations.
func (g *Guard) need(s *watched, operations func(Load) float64) float64 {
	need := s.buffers
	for _, l := range g.opts.Loads {
		need += s.Share * l.data(operations(l), s.KeepsVersions)
	}
	return need
}

// limitError explains why a server's allowance is too small. need is only a lower bound unless it is complete.
func (g *Guard) limitError(s *watched, problem string, need float64, complete bool) error {
	allowed := fmt.Sprintf("it may take only %s, with %s", formatBytes(s.allowance), s.first.free())
	if g.opts.MaxData > 0 {
		allowed = fmt.Sprintf("--%s allows only %s", Flag, formatBytes(s.allowance))
	}
	return fmt.Errorf("%w on %s: %s, but %s; %s", ErrLimit, s.Address, problem, allowed, s.advice(need, complete))
}

// advice returns the fix for loads that need more than the allowance. A size in it always fits into the free space,
// because users paste it.
func (s *watched) advice(need float64, complete bool) string {
	reduce := "write less"
	if s.buffers > need/2 {
		reduce = "use fewer connections or smaller values"
	}
	if s.first == (Reading{}) {
		return fmt.Sprintf("%s, or raise --%s if the server has the space", reduce, Flag)
	}

	sizeMiB := math.Floor(s.first.room() / mib)
	if sizeMiB*mib < need {
		return fmt.Sprintf("the load cannot fit, so it must %s (%s)", reduce, override)
	}
	if complete { // a tenth more, because the rate varies
		sizeMiB = min(sizeMiB, math.Ceil(1.1*need/mib))
	}
	return fmt.Sprintf("%s, or use --%s %.0fMiB, which fits into the free space", reduce, Flag, sizeMiB)
}

func formatBytes(n float64) string { return humanize.IBytes(uint64(min(n, math.MaxInt64))) }
