package server

import (
	"crypto/tls"
	"fmt"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/localweb"
	"github.com/raftmark/raftmark/internal/valid"
)

// secretReloadInterval is the time between reloads of a secret's file. It equals that of the certificates.
const secretReloadInterval = 2 * time.Second

// portSecurity holds the settings that protect the client port or the admin port.
type portSecurity struct {
	name       string // client or admin
	listen     string
	advertised string
	tls        bool
	secretKey  string // the secret's setting, without the suffix _file or _env
	secret     access.Source
}

func (c Config) clientSecurity() portSecurity {
	return portSecurity{
		name:       "client",
		listen:     c.ClientListen,
		advertised: c.Peers[c.Node].Client,
		tls:        c.ClientTLS,
		secretKey:  "password",
		secret:     access.Source{File: c.PasswordFile, Env: c.PasswordEnv},
	}
}

func (c Config) adminSecurity() portSecurity {
	return portSecurity{
		name:       "admin",
		listen:     c.AdminListen,
		advertised: c.Peers[c.Node].Admin,
		tls:        c.AdminTLS,
		secretKey:  "admin_token",
		secret:     access.Source{File: c.AdminTokenFile, Env: c.AdminTokenEnv},
	}
}

// protected reports whether the port may listen on any address without Config.Insecure.
func (p portSecurity) protected() bool { return p.tls && p.secret.IsSet() }

// weakness describes a port that is not protected.
func (p portSecurity) weakness() string {
	switch {
	case p.tls:
		return "unauthenticated"
	case p.secret.IsSet():
		return "plaintext"
	}
	return "unauthenticated, plaintext"
}

func (c Config) checkPortSecurity(errs *valid.Errors) {
	for _, p := range []portSecurity{c.clientSecurity(), c.adminSecurity()} {
		errs.Check(!p.tls || c.TLSDir != "", "tls_dir: empty, want a certificate directory with %s_tls", p.name)
		errs.Check(p.secret.File == "" || p.secret.Env == "", "%[1]s_env: set, want none with %[1]s_file", p.secretKey)
	}

	for _, host := range c.AdminHosts {
		errs.Check(localweb.HostName(host) != "" && !strings.ContainsAny(host, "/*, "),
			"admin_hosts: %q, want a host name, as in [proxy.example.com]", host)
	}
}

// openSecret returns nil if the port has no secret.
func (p portSecurity) openSecret() (*access.Verifier, error) {
	verifier, err := access.NewVerifier(p.secret)
	switch {
	case err == nil:
		return verifier, nil
	case p.secret.File != "":
		return nil, ConfigError{fmt.Errorf("%s_file: %w", p.secretKey, err)}
	}
	return nil, ConfigError{fmt.Errorf("%s_env: %w", p.secretKey, err)}
}

func (n *Node) openSecrets() (err error) {
	n.password, err = n.config.clientSecurity().openSecret()
	if err != nil {
		return err
	}

	n.adminToken, err = n.config.adminSecurity().openSecret()
	return err
}

// watchSecret reloads a port's secret until the node stops.
func (n *Node) watchSecret(p portSecurity, verifier *access.Verifier) {
	if !p.secret.Rereadable() {
		return
	}

	logger := n.config.Logger.With("node", uint64(n.config.Node), "port", p.name)
	tick := time.NewTicker(secretReloadInterval)
	defer tick.Stop()

	failing := false
	for {
		select {
		case <-n.replica.Done():
			return
		case <-tick.C:
		}

		changed, err := verifier.Reload()
		if changed {
			logger.Info("secrets reloaded")
		}
		if err != nil && !failing {
			logger.Error("cannot load the new secrets; keeping the old ones", "err", err)
		}
		failing = err != nil
	}
}

// portTLS returns a port's TLS configuration, or nil for plaintext. A certificate without the port's host name causes
// only a warning, because a renewal takes effect without a restart.
func (n *Node) portTLS(p portSecurity) *tls.Config {
	if !p.tls {
		return nil
	}

	host := localweb.HostName(p.advertised)
	if host != "" && n.identity.Certificate().Leaf.VerifyHostname(host) != nil {
		n.config.Logger.Warn("the certificate lacks the port's host name, so clients will refuse it: "+
			"run raftmark certs renew --host with all names, which replace the current ones",
			"node", uint64(n.config.Node), "port", p.name, "host", host)
	}

	return &tls.Config{
		MinVersion:                  tls.VersionTLS12,
		SessionTicketsDisabled:      true, // a resumed session would outlive a replaced certificate
		DynamicRecordSizingDisabled: true, // clients wait for whole replies anyway
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return n.identity.Certificate(), nil
		},
	}
}
