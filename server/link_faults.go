package server

import (
	"fmt"
	"net/http"

	"github.com/raftmark/raftmark/internal/valid"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// LinkFaultsRequest is the body of POST /faults/links. Its rules are added atomically.
type LinkFaultsRequest struct {
	Rules []linkfaults.Rule `json:"rules"`
}

// linkLevel returns the level at which link faults apply to a transport, or "" if it does not support them.
func linkLevel(transport string) linkfaults.Level {
	switch transportkind.Named(transport).Network {
	case transportkind.OverTCP:
		return linkfaults.ConnectionLevel
	case transportkind.OverUDP:
		return linkfaults.DatagramLevel
	default:
		return ""
	}
}

// checkLinkFaults validates the link fault rules.
func (c Config) checkLinkFaults(errs *valid.Errors) {
	if len(c.LinkFaults) == 0 {
		return
	}
	level := linkLevel(c.Transport)
	errs.Check(c.EnableFaults, "link_faults: %d rules, want none unless enable_faults", len(c.LinkFaults))
	errs.Check(level != "", "link_faults: %d rules, want none with transport %s", len(c.LinkFaults), c.Transport)
	if level == "" {
		return
	}
	if err := linkfaults.Validate(level, c.LinkFaults); err != nil {
		errs.Check(false, "link_faults: %w", err)
	}
}

// openLinks returns the transport's link fault injector with the configured rules, or nil if faults are disabled.
func (p *parts) openLinks(c Config) (*linkfaults.Links, error) {
	if !c.EnableFaults {
		return nil, nil
	}
	p.links = linkfaults.New(linkLevel(c.Transport), c.Seed+uint64(c.Node))
	if err := p.links.Add(c.LinkFaults...); err != nil {
		return nil, ConfigError{fmt.Errorf("link_faults: %w", err)} // already checked by Validate
	}
	return p.links, nil
}

// linksEnabled reports whether link faults are available. If they are not, it writes the error response.
func (n *Node) linksEnabled(w http.ResponseWriter) bool {
	if !n.faultsEnabled(w) {
		return false
	}
	if n.links == nil {
		n.refuse(w, "faults_off", http.StatusNotFound, fmt.Errorf("transport %s does not support link faults",
			n.config.Transport))
	}
	return n.links != nil
}

func (n *Node) serveAddLinkFaults(w http.ResponseWriter, r *http.Request) {
	if n.linksEnabled(w) {
		addRules(n, w, r, "link faults added", n.links.Add)
	}
}

// serveClearLinkFaults removes the rules with the requested name, or all rules if there is no name.
func (n *Node) serveClearLinkFaults(w http.ResponseWriter, r *http.Request) {
	if !n.linksEnabled(w) {
		return
	}
	name := r.URL.Query().Get("name")
	cleared := n.links.Clear(name)
	n.config.Logger.Warn("link faults cleared", "node", uint64(n.config.Node), "name", name, "rules", cleared)
	n.answerFaults(w)
}
