package product

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The values of Product.Routing.
const (
	RouteLeader   = "leader"
	RouteFollower = "follower" // the followers in turn
	RouteAll      = "all"      // all nodes in turn
	RouteAny      = "any"      // the first node that serves a probe; the default if the leader is unknown
	RouteEndpoint = "endpoint" // one address in front of the cluster
)

// Routings returns the routings that a scenario can select.
func Routings() []string { return []string{RouteLeader, RouteFollower, RouteAll} }

// Route sets p.Routing from a scenario's routing, or to the default if that is empty.
func (p *Product) Route(routing string) error {
	switch {
	case routing == "" && p.LeaderUnknown:
		routing = RouteAny
	case routing != "" && !slices.Contains(Routings(), routing):
		return fmt.Errorf("routing is %q: must be one of %s", routing, strings.Join(Routings(), ", "))
	case routing != RouteAll && p.LeaderUnknown:
		return fmt.Errorf("routing is %q: must be all or left out, because the system file has no leader query", routing)
	case routing == RouteFollower && p.Nodes < 2:
		return fmt.Errorf("routing is %q: must be leader or all with 1 node", routing)
	}
	p.Routing = cmp.Or(routing, RouteLeader)
	return nil
}
