package identity

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// fileChange is an atomic write of one file.
type fileChange struct {
	what, name string
	data       []byte
	mode       os.FileMode
}

func (c fileChange) apply() error {
	if err := replace(c.name, c.data, c.mode); err != nil {
		return fmt.Errorf("write %s: %w", c.what, err)
	}
	return nil
}

// Rotate creates a new CA that signs all later certificates. The old CA stays trusted until DropOld, and its key is
// kept under another file name. If the process crashes during Rotate, either the old or the new CA is in effect, and
// Rotate can be run again.
func (f *Folder) Rotate(lifetime time.Duration) error {
	next, err := NewAuthorityFor(f.Cluster(), ValidFor(lifetime))
	if err != nil {
		return err
	}
	next.trusted = append(next.trusted, f.authority.trusted...)
	if len(next.trusted) > authoritiesMax {
		return fmt.Errorf("rotate authority: %d would be trusted, want at most %d: drop the old ones first",
			len(next.trusted), authoritiesMax)
	}

	old, err := NameOf(f.authority.cert)
	if err != nil {
		return err
	}

	changes, err := f.rotation(next)
	if err != nil {
		return err
	}
	if err := f.record(old, f.authority.cert); err != nil {
		return err
	}

	for _, c := range changes {
		if err := c.apply(); err != nil {
			if now, loadErr := LoadAuthority(f.dir); loadErr == nil {
				f.authority = now
			}
			return err
		}
	}

	f.authority = next
	return nil
}

// rotation returns the ordered writes that make next the CA. After each write, ca.crt contains a certificate that
// matches ca.key.
func (f *Folder) rotation(next *Authority) ([]fileChange, error) {
	oldKey, err := encodeKey(f.authority.key)
	if err != nil {
		return nil, err
	}

	key, err := encodeKey(next.key)
	if err != nil {
		return nil, err
	}

	certFile := filepath.Join(f.dir, AuthorityFile)
	both := encodeCertificates(append(slices.Clone(f.authority.trusted), next.cert)...)
	return []fileChange{
		{"old authority key", filepath.Join(f.dir, "ca-"+Serial(f.authority.cert)+".key"), oldKey, 0o600},
		{"authority certificate", certFile, both, 0o644},
		{"authority key", filepath.Join(f.dir, AuthorityKeyFile), key, 0o600},
		{"authority certificate", certFile, encodeCertificates(next.trusted...), 0o644},
	}, nil
}
