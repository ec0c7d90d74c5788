package cluster

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/server/adminhttp"
	"github.com/raftmark/raftmark/transport/identity"
)

// The files with the secrets, in a remote node's directory.
const (
	passwordName   = "password"
	adminTokenName = "admin-token"
)

// portCredentials let this process use the client ports or the admin ports.
type portCredentials struct {
	initial access.Credentials
	source  access.Source // set if the nodes reload their secret from it
	caFile  string        // empty without TLS
}

func (p *portCredentials) current() (*tls.Config, string) { return p.currentTLS(), p.currentSecret() }

// currentSecret follows a rotation of the secret.
func (p *portCredentials) currentSecret() string {
	secret, _ := p.source.First() // the nodes ignore an invalid file too
	return cmp.Or(secret, p.initial.Secret)
}

// currentTLS follows a rotation of the CA.
func (p *portCredentials) currentTLS() *tls.Config {
	if p.caFile == "" {
		return nil
	}

	config, _ := access.ClientTLS(p.caFile) // the nodes ignore an invalid file too
	return cmp.Or(config, p.initial.TLS)
}

// dialTLS returns a function that adds TLS with the current CAs to the connections of base.
func (p *portCredentials) dialTLS(base *http.Transport) func(context.Context, string, string) (net.Conn, error) {
	dial := base.DialContext
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}

	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}

		config := p.currentTLS().Clone()
		config.ServerName, _, _ = net.SplitHostPort(address) // the dialer has accepted the address
		return tls.Client(conn, config), nil                 // the transport runs the handshake
	}
}

// ClientCredentials returns what a client needs for the client ports: the TLS configuration, or nil for plaintext, and
// the password, or "". Nodes on remote hosts get a random password, unless Options.Config names one.
func (c *Cluster) ClientCredentials() (config *tls.Config, password string) {
	return c.client.current()
}

// AdminCredentials is like ClientCredentials, for the admin ports. [Cluster.Control] and [Node.AdminClient] use them.
func (c *Cluster) AdminCredentials() (config *tls.Config, token string) { return c.admin.current() }

// loadCredentials must run after the certificates are created, and before the first node starts.
func (c *Cluster) loadCredentials() (err error) {
	o := c.options
	config := o.Config

	c.client, err = o.portCredentials(config.ClientTLS, access.Source{File: config.PasswordFile, Env: config.PasswordEnv})
	if err != nil {
		return server.ConfigError{Err: fmt.Errorf("credentials of the client port: %w", err)}
	}

	token := access.Source{File: config.AdminTokenFile, Env: config.AdminTokenEnv}
	c.admin, err = o.portCredentials(config.AdminTLS, token)
	if err != nil {
		return server.ConfigError{Err: fmt.Errorf("credentials of the admin port: %w", err)}
	}

	base := o.transport()
	base.DialTLSContext = c.admin.dialTLS(base)
	c.http.Transport = adminTransport{adminhttp.NewTransport(base, c.admin.initial), &c.admin}
	return nil
}

func (o Options) portCredentials(useTLS bool, source access.Source) (p portCredentials, err error) {
	if _, err := os.Stat(source.File); err == nil && !source.Rereadable() && o.machines() == nil {
		return p, fmt.Errorf("%v: want a regular file, because every node reads it", source)
	}

	p.initial.Secret, err = source.First()
	if err != nil {
		return p, err
	}

	p.initial.AllowPlaintext = true // Options.Config has chosen plaintext for these nodes, unless useTLS is set
	if o.machines() == nil {
		p.source = source
	} else if !source.IsSet() {
		p.initial.Secret = rand.Text()
	}

	if useTLS {
		p.caFile = filepath.Join(o.Dir, "tls", identity.AuthorityFile)
		p.initial.TLS, err = access.ClientTLS(p.caFile)
	}
	return p, err
}

// useUploadedSecrets points a remote node's configuration to the files of [Cluster.uploadSecrets].
func useUploadedSecrets(c *server.Config, dir string) {
	c.PasswordFile = path.Join(dir, passwordName)
	c.PasswordEnv = ""
	c.AdminTokenFile = path.Join(dir, adminTokenName)
	c.AdminTokenEnv = ""
}

// uploadSecrets writes the secrets to a remote node's directory. They are not stored on this host.
func (c *Cluster) uploadSecrets(id raft.NodeID) error {
	m := c.options.machines()
	if m == nil {
		return nil
	}

	for name, port := range map[string]portCredentials{passwordName: c.client, adminTokenName: c.admin} {
		if err := m.Write(id, path.Join(m.Folder(id), name), []byte(port.initial.Secret+"\n")); err != nil {
			return fmt.Errorf("upload the secrets of node %d: %w", id, err)
		}
	}
	return nil
}

// adminTransport sends the current token with each request.
type adminTransport struct {
	adminhttp.Transport
	credentials *portCredentials
}

// RoundTrip implements [http.RoundTripper].
func (t adminTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	transport := t.Transport
	transport.Credentials.Secret = t.credentials.currentSecret()
	return transport.RoundTrip(r)
}
