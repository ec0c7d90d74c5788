package identity

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// issuedFile lists the issued certificates and replaced CAs, one per line: name, serial number and expiry date.
const issuedFile = "issued.txt"

// record appends a certificate to issuedFile.
func (f *Folder) record(name Name, cert *x509.Certificate) error {
	file, err := os.OpenFile(filepath.Join(f.dir, issuedFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return fmt.Errorf("record certificate: %w", err)
	}
	_, err = fmt.Fprintf(file, "%v %s %s\n", name, Serial(cert), cert.NotAfter.UTC().Format(time.DateOnly))
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("record certificate: %w", err)
	}
	return nil
}

// issuedLine is one line of issuedFile.
type issuedLine struct{ name, serial, lastDay string }

// issued reads issuedFile. A missing file is an empty list.
func (f *Folder) issued() (lines []issuedLine, err error) {
	text, err := os.ReadFile(filepath.Join(f.dir, issuedFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read issued certificates: %w", err)
	}
	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); len(fields) == 3 {
			lines = append(lines, issuedLine{fields[0], fields[1], fields[2]})
		}
	}
	return lines, nil
}

// Knows reports whether a certificate for name exists or was ever issued, even if its file was deleted.
func (f *Folder) Knows(name Name) (bool, error) {
	if f.Has(name) {
		return true, nil
	}
	lines, err := f.issued()
	return slices.ContainsFunc(lines, func(l issuedLine) bool { return l.name == name.String() }), err
}

// KnowsSerial reports whether serial belongs to a certificate issued from this directory, or to a current or former CA.
// It returns an error if serial is malformed.
func (f *Folder) KnowsSerial(serial string) (bool, error) {
	serial, err := parseSerial(serial)
	if err != nil {
		return false, err
	}
	if slices.ContainsFunc(f.authority.trusted, func(a *x509.Certificate) bool { return Serial(a) == serial }) {
		return true, nil
	}
	lines, err := f.issued()
	return slices.ContainsFunc(lines, func(l issuedLine) bool { return l.serial == serial }), err
}

// RevokeHolder revokes all unexpired certificates issued for name from this directory, because open connections may use
// any of them. It returns the newly revoked serial numbers. If the certificate's file is missing or corrupt, it relies
// on the list of issued certificates.
func (f *Folder) RevokeHolder(name Name) (serials []string, err error) {
	lines, err := f.issued()
	if err != nil {
		return nil, err
	}

	revoked, err := f.revoked()
	if err != nil {
		return nil, err
	}

	today := time.Now().UTC().Format(time.DateOnly)
	known := false
	for _, l := range lines {
		if l.name != name.String() {
			continue
		}
		known = true
		if l.lastDay >= today {
			serials = append(serials, l.serial)
		}
	}

	entry, err := f.Entry(name)
	switch {
	case err == nil && !slices.Contains(serials, entry.Serial):
		serials = append(serials, entry.Serial)
	case err != nil && !known:
		return nil, err
	}

	serials = slices.DeleteFunc(serials, func(s string) bool { return revoked[s] })
	for _, serial := range serials {
		if err := f.Revoke(serial, name.String()); err != nil {
			return nil, err
		}
	}
	return serials, nil
}

// Revoke adds a serial number or fingerprint to the revocation list, with a one-line comment. It does not check that
// the certificate exists; see [Folder.KnowsSerial].
func (f *Folder) Revoke(serialOrFingerprint, comment string) error {
	name := filepath.Join(f.dir, RevokedFile)
	text, err := readBounded(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read revoked certificates: %w", err)
	}
	if len(text) > 0 && !strings.HasSuffix(string(text), "\n") {
		text = append(text, '\n')
	}

	text = fmt.Appendf(text, "%s # %s, %s\n", serialOrFingerprint, time.Now().UTC().Format(time.DateOnly),
		strings.Join(strings.Fields(comment), " "))
	if _, err := parseRevoked(text); err != nil {
		return fmt.Errorf("revoke: %w", err)
	}
	if err := replace(name, text, 0o644); err != nil {
		return fmt.Errorf("write revoked certificates: %w", err)
	}
	return nil
}
