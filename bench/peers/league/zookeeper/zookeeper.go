package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
)

// Paths in Debian's packages.
const (
	script    = "/usr/share/zookeeper/bin/zkServer.sh"
	classPath = "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar" // slf4j logs to stderr
)

// Product returns the definition of ZooKeeper for the failover comparison.
func Product() product.Product {
	return product.Product{
		Name: "zookeeper", Title: "ZooKeeper", Programs: []string{"java", script},
		Install: "apt install zookeeper",
		Version: product.VersionOf("java", "-cp", classPath, "org.apache.zookeeper.version.VersionInfoMain"),
		Nodes:   3, Ports: 3,
		Promise:   "synced to the disks of a majority",
		Tuned:     "tickTime, with syncLimit at two ticks",
		Renewal:   defaultTick / 2, // the leader pings twice per tick
		RenewalAt: func(election time.Duration) time.Duration { return election / syncTicks / 2 },
		New:       func(p product.Place) (product.Cluster, error) { return &cluster{place: p}, nil },
	}
}

// cluster implements product.Cluster. A node's ports are for clients, followers and elections.
type cluster struct{ place product.Place }

func (c *cluster) Commands(n product.Node) ([]product.Command, error) {
	tick, initTicks := defaultTick, 5
	if t := c.place.Election; t > 0 {
		tick = t / syncTicks
		initTicks = int(10 * time.Second / tick) // keep initLimit at its default of 10 s
	}
	var text strings.Builder
	fmt.Fprintf(&text, "tickTime=%d\ninitLimit=%d\nsyncLimit=%d\ndataDir=%s\nclientPort=%d\nclientPortAddress=%s\n"+
		"admin.enableServer=false\n", tick.Milliseconds(), initTicks, syncTicks, n.Path("data"), n.Ports[0], n.IP())
	if sessionTicksMax*tick < sessionMax {
		fmt.Fprintf(&text, "maxSessionTimeout=%d\n", sessionMax.Milliseconds())
	}
	for _, m := range c.place.Nodes {
		fmt.Fprintf(&text, "server.%d=%s:%d:%d\n", m.ID, m.IP(), m.Ports[1], m.Ports[2])
	}
	file := n.Path("zoo.cfg")
	err := errors.Join(
		os.MkdirAll(n.Path("data"), 0o755),
		os.WriteFile(n.Path("data", "myid"), []byte(strconv.Itoa(n.ID)), 0o644),
		os.WriteFile(file, []byte(text.String()), 0o644))
	const log = "-Dorg.slf4j.simpleLogger."
	return []product.Command{{Program: "java", Args: []string{
		log + "defaultLogLevel=warn", log + "showDateTime=true", log + "dateTimeFormat=HH:mm:ss.SSS",
		"-cp", classPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", file,
	}}}, err
}

const (
	defaultTick = 2 * time.Second
	// syncTicks is ZooKeeper's syncLimit: the number of ticks after which a leader or follower considers the other failed.
	syncTicks = 2
	// By default, a server limits session timeouts to sessionTicksMax ticks. The client requests sessionMax.
	sessionTicksMax = 20
	sessionMax      = 10 * time.Second
)

// State queries the node's role with srvr, the only four-letter command that is enabled by default.
func (*cluster) State(ctx context.Context, n product.Node) (product.State, error) {
	answer, err := n.Ask(ctx, 0, "srvr")
	if err != nil {
		return product.State{}, err
	}
	return stateOf(answer)
}

// Close does nothing, because the cluster keeps no connections.
func (*cluster) Close() error { return nil }

func stateOf(answer string) (product.State, error) {
	s := product.State{
		Leads: strings.Contains(answer, "\nMode: leader\n"), Follows: strings.Contains(answer, "\nMode: follower\n"),
	}
	if !s.Leads && !s.Follows {
		return s, fmt.Errorf("the server says %.100q", answer)
	}
	return s, nil
}
