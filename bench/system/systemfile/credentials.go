package systemfile

import (
	"fmt"

	"github.com/raftmark/raftmark/internal/access"
)

// checkPlaintext refuses running servers that the password would reach in plaintext. It checks the cluster, not each
// connection, because any request may contain {{password}}, and no driver follows a redirect.
func (c *cluster) checkPlaintext(targets []string) error {
	scheme := "http"
	if write := c.spec.Write; write != nil && write.RESP.given() {
		scheme = "redis"
	}

	login := access.Credentials{TLS: c.tls, Secret: c.password, AllowPlaintext: access.AsksForPlaintext(targets...)}
	for _, n := range c.nodes {
		if err := login.CheckAddresses(scheme, n.Address(0)); err != nil {
			return fmt.Errorf("%s: credentials: %w", c.source, err)
		}
	}
	return nil
}

// checkOwnPassword refuses a password file without a secret for the servers that raftmark starts. Otherwise, a comment
// could become the password that protects their ports.
func (f *File) checkOwnPassword() error {
	login := f.spec.Credentials
	if login == nil || login.PasswordFile == "" {
		return nil
	}

	if _, err := (access.Source{File: f.path(login.PasswordFile)}).First(); err != nil {
		return fmt.Errorf("%s: credentials: %w", f.source, err)
	}
	return nil
}
