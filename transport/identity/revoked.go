package identity

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"math/big"
	"strings"
)

// RevokedMax is the maximum number of entries in a revocation list. Expired certificates need not be listed.
const RevokedMax = 4096

const fingerprintPrefix = "sha256:"

// revocations is the set of revoked certificates, keyed by [Serial] or [Fingerprint].
type revocations map[string]bool

// Serial returns a certificate's serial number in hexadecimal, as used in revocation lists.
func Serial(cert *x509.Certificate) string { return cert.SerialNumber.Text(16) }

// Fingerprint returns "sha256:" and the hexadecimal hash of a certificate's DER encoding, as used in revocation lists.
func Fingerprint(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.Raw)
	return fingerprintPrefix + hex.EncodeToString(sum[:])
}

// parseRevoked parses a revocation list with one serial number or fingerprint per line. It ignores colons, empty lines
// and # comments.
func parseRevoked(text []byte) (revocations, error) {
	r := revocations{}
	for number, line := range bytes.Split(text, []byte("\n")) {
		entry, _, _ := strings.Cut(string(line), "#")
		entry = strings.TrimSpace(entry)
		if entry == "" {
			continue
		}
		if err := r.add(entry); err != nil {
			return r, fmt.Errorf("line %d: %w", number+1, err)
		}
		if len(r) > RevokedMax {
			return r, fmt.Errorf("more than %d entries", RevokedMax)
		}
	}

	return r, nil
}

func (r revocations) add(entry string) error {
	said := ""
	err := error(nil)
	digits, isFingerprint := strings.CutPrefix(strings.ToLower(entry), fingerprintPrefix)
	if isFingerprint {
		sum, decodeErr := hex.DecodeString(strings.ReplaceAll(digits, ":", ""))
		if decodeErr != nil || len(sum) != sha256.Size {
			return fmt.Errorf("%.100q, want %s and %d hexadecimal digits", entry, fingerprintPrefix, 2*sha256.Size)
		}
		said = fingerprintPrefix + hex.EncodeToString(sum)
	} else if said, err = parseSerial(entry); err != nil {
		return err
	}
	r[said] = true
	return nil
}

// parseSerial normalizes a serial number to the format of [Serial].
func parseSerial(entry string) (string, error) {
	digits := strings.ReplaceAll(entry, ":", "")
	serial, ok := new(big.Int).SetString(digits, 16)
	if !ok || serial.Sign() <= 0 || len(digits) > 40 {
		return "", fmt.Errorf("%.100q, want a serial number of at most 40 hexadecimal digits, or %s...",
			entry, fingerprintPrefix)
	}
	return serial.Text(16), nil
}

// lost returns the number of entries of r that the next list lacks.
func (r revocations) lost(next revocations) (n int) {
	for entry := range r {
		if !next[entry] {
			n++
		}
	}
	return n
}

func (r revocations) has(cert *x509.Certificate) bool { return r[Serial(cert)] || r[Fingerprint(cert)] }
