package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/server"
)

// The environment variables of the commands that use an admin port.
const (
	caCertVariable         = "RAFTMARK_CACERT"
	adminTokenVariable     = "RAFTMARK_ADMIN_TOKEN"
	adminTokenFileVariable = "RAFTMARK_ADMIN_TOKEN_FILE"
)

// addPortSecurityFlags adds the flags that protect a node's client and admin ports.
func addPortSecurityFlags(cmd *cobra.Command, c *server.Config) {
	flags := cmd.Flags()
	flags.BoolVar(&c.ClientTLS, "client-tls", false, "serve the client port over TLS")
	flags.BoolVar(&c.AdminTLS, "admin-tls", false, "serve the admin port over TLS")
	flags.StringVar(&c.PasswordFile, "password-file", "", "file with the client port's passwords, one per line")
	flags.StringVar(&c.AdminTokenFile, "admin-token-file", "", "file with the admin port's bearer tokens, one per line")
}

// addCertificateFlags adds the flags that name a node's certificates.
func addCertificateFlags(flags *pflag.FlagSet, c *server.Config) {
	flags.StringVar(&c.TLSDir, "tls-dir", "", "certificate directory, for all ports with TLS (see raftmark certs)")
	flags.StringVar(&c.ClientCertFile, "client-cert-file", "",
		"server certificate and intermediates for --client-tls (default: from --tls-dir)")
	flags.StringVar(&c.ClientKeyFile, "client-key-file", "", "key of --client-cert-file")
	flags.StringVar(&c.AdminCertFile, "admin-cert-file", "",
		"server certificate and intermediates for --admin-tls (default: from --tls-dir)")
	flags.StringVar(&c.AdminKeyFile, "admin-key-file", "", "key of --admin-cert-file")
}

// makeSecretPathsAbsolute lets later commands find a local cluster's secrets from any directory.
func makeSecretPathsAbsolute(c *server.Config) (err error) {
	for _, file := range []*string{&c.PasswordFile, &c.AdminTokenFile} {
		if *file != "" && err == nil {
			*file, err = filepath.Abs(*file)
		}
	}
	return err
}

// adminLogin holds the flags for admin ports with TLS or a token.
type adminLogin struct {
	caCert, tokenFile string
}

func (l *adminLogin) bind(flags *pflag.FlagSet) {
	flags.StringVar(&l.caCert, "cacert", "",
		"CA certificate of the nodes; selects TLS unless --admin has http:// (default $"+caCertVariable+")")
	flags.StringVar(&l.tokenFile, "admin-token-file", "",
		"file that contains the admin token (default $"+adminTokenFileVariable+", else $"+adminTokenVariable+")")
}

// adminPorts are the admin ports that a command contacts.
type adminPorts struct {
	addresses   []string
	credentials access.Credentials
	// caCert and password are for the client ports of the same nodes. Only a local cluster's password is known.
	caCert   string
	password access.Source
}

// resolve returns the ports for the values of --admin.
func (l *adminLogin) resolve(given []string) (ports adminPorts, err error) {
	ports.caCert = cmp.Or(l.caCert, os.Getenv(caCertVariable))
	ports.addresses, ports.credentials.TLS, err = access.ParseAddresses(given, "http", ports.caCert)
	if err != nil {
		return ports, exit.Usage(fmt.Errorf("--admin: %w", err))
	}

	for _, address := range ports.addresses {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return ports, exit.Usage(fmt.Errorf("--admin: %q, want host:port", address))
		}
	}

	token := access.Source{File: cmp.Or(l.tokenFile, os.Getenv(adminTokenFileVariable))}
	if os.Getenv(adminTokenVariable) != "" {
		token.Env = adminTokenVariable
	}
	ports.credentials.Secret, err = token.First()
	if err != nil {
		return ports, exit.Usage(fmt.Errorf("read the admin token: %w", err))
	}

	ports.credentials.AllowPlaintext = access.AsksForPlaintext(given...)
	if err := ports.credentials.CheckAddresses("http", ports.addresses...); err != nil {
		return ports, exit.Usage(fmt.Errorf("--admin: %w", err))
	}
	return ports, nil
}

// resolveLocal returns the ports of a local cluster. It ignores the environment, which may describe another cluster.
func (l *adminLogin) resolveLocal(s localcluster.State) (adminPorts, error) {
	security := s.Security
	security.CACert = cmp.Or(l.caCert, security.CACert)
	security.AdminToken.File = cmp.Or(l.tokenFile, security.AdminToken.File)

	credentials, err := security.AdminCredentials()
	if err != nil {
		return adminPorts{}, fmt.Errorf("credentials of the local cluster: %w", err)
	}

	return adminPorts{
		addresses:   s.Admins(),
		credentials: credentials,
		caCert:      security.CACert,
		password:    security.Password,
	}, nil
}

// clientCredentials returns the credentials for the client ports of the same nodes.
func (p adminPorts) clientCredentials(useTLS bool, passwordFile string) (credentials access.Credentials, err error) {
	source := p.password
	source.File = cmp.Or(passwordFile, source.File)
	password, err := source.Password()
	if err != nil && !errors.Is(err, access.ErrUnset) {
		return credentials, exit.Usage(fmt.Errorf("read the password: %w", err))
	}
	credentials.Secret = cmp.Or(password, os.Getenv(passwordVariable))
	credentials.AllowPlaintext = p.credentials.AllowPlaintext

	if useTLS {
		credentials.TLS, err = access.ClientTLS(p.caCert)
	}
	return credentials, err
}

// printCredentialHelp says what the example commands of a local cluster need in addition.
func printCredentialHelp(w io.Writer, s localcluster.Security) {
	if s == (localcluster.Security{}) {
		return
	}

	fmt.Fprintln(w, "\nCommands that name a port also need:")
	if s.ClientTLS {
		fmt.Fprintf(w, "  client port  --tls --cacert %s\n", s.CACert)
	}
	if s.Password.IsSet() {
		fmt.Fprintf(w, "  client port  the password in %v\n", s.Password)
	}
	if s.AdminTLS {
		fmt.Fprintf(w, "  admin port   --cacert %s\n", s.CACert)
	}
	if s.AdminToken.IsSet() {
		fmt.Fprintf(w, "  admin port   the bearer token in %v\n", s.AdminToken)
	}
}
