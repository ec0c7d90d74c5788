package systemfile

import (
	"crypto/tls"
	"fmt"
	"maps"
	"slices"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/redact"
)

const clientTLSUnknown = "raftmark cannot tell whether the client process uses TLS"

// checkTargets refuses running servers that a secret would reach in plaintext. It checks the cluster, not each
// connection, because any request may contain the secret, and no driver follows a redirect.
func (c *cluster) checkTargets(targets []string) error {
	scheme := "http"
	if write := c.spec.Write; write != nil && write.RESP.given() {
		scheme = "redis"
	}

	login, at := c.exposure(c.vars, c.tls != nil)
	login.AllowPlaintext = access.AsksForPlaintext(targets...)
	for _, n := range c.nodes {
		err := login.CheckAddresses(scheme, n.Address(0))
		if c.client != nil {
			err = login.Check(clientTLSUnknown+"; write every address with http:// to allow it", n.Address(0))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", at, err)
		}
	}
	return nil
}

// CheckPlaintext returns an error if the file's clients would send a secret in plaintext to nodes that raftmark starts
// at these addresses.
func (f *File) CheckPlaintext(vars map[string]string, addresses []string) error {
	all, err := f.resolve(vars)
	if err != nil {
		return err
	}

	fix := "set the key tls, or add --insecure to allow plaintext"
	if f.client != nil {
		fix = clientTLSUnknown + "; add --insecure to allow it"
	}

	login, at := f.exposure(all, f.spec.TLS != nil)
	if err := login.Check(fix, addresses...); err != nil {
		return fmt.Errorf("%s: %w", at, err)
	}
	return nil
}

// exposure describes the file's clients for [access.Credentials.Check], and returns the position and the key of their
// secret. The credentials hold a mask in place of that secret.
func (f *File) exposure(vars map[string]string, useTLS bool) (login access.Credentials, at string) {
	if key := f.secretKey(vars); key != "" {
		login.Secret = redact.Mask
		at = f.at(key)
	}
	if useTLS && f.client == nil { // a client process makes its own connections
		login.TLS = new(tls.Config)
	}
	return login, at
}

// secretKey returns a key that gives the file's clients a secret of the user, or "" if there is none. A secret is a
// value that results redact. A value that a step captures from the new cluster is not the user's.
func (f *File) secretKey(vars map[string]string) string {
	switch {
	case f.spec.Credentials != nil:
		return "credentials"
	case f.login != nil:
		return "login"
	}

	masks := map[string]string{}
	for _, name := range f.captures {
		masks[name] = redact.Mask
	}

	s := f.sample(vars)
	s.viaGateway = true // this form of a request also has the path
	s.session = &session{}
	s.session.store(masks, false)

	var patterns redact.Redactor
	secrets := f.Secrets(patterns, vars)
	isSecretVar := func(name string) bool { return patterns.Value(name, vars[name]) != vars[name] }
	hasSecret := func(args ...string) bool { return !slices.Equal(secrets.Args(args), args) }

	// A template that cannot be rendered is never sent.
	for _, r := range f.requests {
		sent, _ := r.render(&s)
		inHeader := !maps.Equal(secrets.Pairs(sent.Header), sent.Header)
		if inHeader || hasSecret(sent.Path, sent.Body) || hasSecret(sent.Args...) ||
			slices.ContainsFunc(r.names, isSecretVar) {
			return r.field
		}
	}
	if f.client == nil {
		return ""
	}

	if args, _ := f.client.render(s); hasSecret(args...) {
		return "client"
	}
	for _, name := range slices.Sorted(maps.Keys(f.env)) {
		if value, _ := f.env[name].render(s); secrets.Value(name, value) != value {
			return "env." + name
		}
	}
	return ""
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
