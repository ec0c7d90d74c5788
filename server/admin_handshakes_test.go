package server

import (
	"crypto/tls"
	"net"
	"net/http"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/handshake/handshaketest"
	"github.com/raftmark/raftmark/transport/identity"
)

func TestAdminPortLimitsHandshakes(t *testing.T) {
	dir := t.TempDir()
	certs, err := identity.OpenOrCreateFolder(dir, "test")
	if err == nil {
		err = certs.IssueMissing([]raft.NodeID{1}, identity.NodeLifetime)
	}
	if err != nil {
		t.Fatal(err)
	}

	node := startCluster(t, 1, func(c *Config) {
		c.TLSDir = dir
		c.AdminTLS = true
	})[1]

	idle, err := net.Dial("tcp", node.AdminAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()

	handshaketest.Check(t, node.adminHandshakes, func(verify func(tls.ConnectionState) error) error {
		client := http.Client{Transport: &http.Transport{
			TLSClientConfig:   &tls.Config{InsecureSkipVerify: true, VerifyConnection: verify},
			DisableKeepAlives: true,
		}}
		reply, err := client.Get("https://" + node.AdminAddr() + "/healthz")
		if err != nil {
			return err
		}
		return reply.Body.Close()
	})
}
