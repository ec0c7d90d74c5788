package localcluster

import (
	"net/http"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/localweb"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport/identity"
)

// Security tells other processes where to find the credentials of a local cluster. It contains no secret.
type Security struct {
	ClientTLS  bool          `json:"client_tls,omitempty"`
	AdminTLS   bool          `json:"admin_tls,omitempty"`
	CACert     string        `json:"cacert,omitempty"`
	Password   access.Source `json:"password,omitzero"`
	AdminToken access.Source `json:"admin_token,omitzero"`
}

func securityOf(c server.Config) Security {
	s := Security{
		ClientTLS:  c.ClientTLS,
		AdminTLS:   c.AdminTLS,
		Password:   access.Source{File: c.PasswordFile, Env: c.PasswordEnv},
		AdminToken: access.Source{File: c.AdminTokenFile, Env: c.AdminTokenEnv},
	}
	if c.ClientTLS || c.AdminTLS {
		s.CACert = filepath.Join(c.TLSDir, identity.AuthorityFile)
	}
	return s
}

// AdminScheme returns the URL scheme of the admin ports.
func (s Security) AdminScheme() string {
	if s.AdminTLS {
		return "https"
	}
	return "http"
}

// AdminCredentials reads the credentials of the admin ports.
func (s Security) AdminCredentials() (credentials access.Credentials, err error) {
	credentials.Secret, err = s.AdminToken.First()
	if err == nil && s.AdminTLS {
		credentials.TLS, err = access.ClientTLS(s.CACert)
	}
	return credentials, err
}

// guard protects the supervisor's port like an admin port, because it can change the membership too.
func (s Security) guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		token, err := access.NewVerifier(s.AdminToken)
		switch {
		case !localweb.SameOrigin(r) || !localweb.IsOwnName(localweb.HostName(r.Host)):
			http.Error(w, "the Host or Origin belongs to another site", http.StatusForbidden)
		case err != nil || (token != nil && !token.AcceptsBearer(r)):
			http.Error(w, "wrong or missing admin token", http.StatusUnauthorized)
		default:
			next.ServeHTTP(w, r)
		}
	})
}
