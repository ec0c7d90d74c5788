package access

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"unicode"

	"github.com/raftmark/raftmark/internal/textfile"
)

// Limits of a [Source].
const (
	secretBytesMax = 4 << 10
	secretsMax     = 16
)

// Source names a file or an environment variable with secrets. The file takes precedence.
type Source struct{ File, Env string }

// IsSet reports whether the source names anything.
func (s Source) IsSet() bool { return s != Source{} }

// String returns the name of the file or the variable.
func (s Source) String() string {
	if s.File != "" {
		return s.File
	}
	return "$" + s.Env
}

// First returns the secret that a client sends, or "" if the source is not set.
func (s Source) First() (string, error) {
	if !s.IsSet() {
		return "", nil
	}

	secrets, err := s.read()
	if err != nil {
		return "", err
	}
	return secrets[0], nil
}

// ReadPassword returns a file's whole text without the final line breaks. Redis allows line breaks inside a password.
func ReadPassword(file string) (string, error) {
	text, err := textfile.Read(file)
	if err != nil {
		return "", err
	}

	password := strings.TrimRight(string(textfile.Decode(text)), "\n")
	if password == "" || len(password) > secretBytesMax {
		return "", fmt.Errorf("%s: %d bytes: want 1 to %d", file, len(password), secretBytesMax)
	}
	return password, nil
}

// Rereadable reports whether the source is a regular file. Opening a pipe again would block.
func (s Source) Rereadable() bool {
	info, err := os.Stat(s.File)
	return err == nil && info.Mode().IsRegular()
}

// ErrUnset does not name the variable, because a likely mistake puts the secret in place of the name.
var ErrUnset = errors.New("the environment variable is empty or not set: want the name of a variable, not its value")

// read returns at least one secret, or an error.
func (s Source) read() ([]string, error) {
	text := []byte(os.Getenv(s.Env))
	if s.File != "" {
		var err error
		text, err = textfile.Read(s.File)
		if err != nil {
			return nil, err
		}
	} else if len(text) == 0 {
		return nil, ErrUnset
	}

	secrets, err := parseSecrets(text)
	if err != nil {
		return nil, fmt.Errorf("%v: %w", s, err)
	}
	return secrets, nil
}

func parseSecrets(text []byte) ([]string, error) {
	secrets := strings.FieldsFunc(string(textfile.Decode(text)), func(r rune) bool { return r == '\n' })
	if len(secrets) > secretsMax {
		return nil, fmt.Errorf("%d lines: want at most %d", len(secrets), secretsMax)
	}

	longest := 0
	for _, secret := range secrets {
		longest = max(longest, len(secret))
	}
	if longest == 0 || longest > secretBytesMax {
		return nil, fmt.Errorf("%d bytes: want 1 to %d", longest, secretBytesMax)
	}
	return secrets, nil
}

// digest stands for a secret in comparisons, whose duration then does not depend on the secret's length.
type digest = [sha256.Size]byte

// Verifier checks the secrets that clients present. Its methods are safe for concurrent use.
type Verifier struct {
	source   Source
	accepted atomic.Pointer[[]digest]
}

// NewVerifier reads the source. It returns nil if the source is not set.
func NewVerifier(source Source) (*Verifier, error) {
	if !source.IsSet() {
		return nil, nil
	}

	v := &Verifier{source: source}
	v.accepted.Store(new([]digest))
	if _, err := v.Reload(); err != nil {
		return nil, err
	}
	return v, nil
}

// Reload reads the source again. After an error, the previous secrets remain in use.
func (v *Verifier) Reload() (changed bool, err error) {
	secrets, err := v.source.read()
	if err != nil {
		return false, err
	}

	var next []digest
	for i, secret := range secrets {
		// An HTTP header cannot carry these characters, and a line that only looks empty must not become a password.
		if secret != strings.TrimSpace(secret) || strings.ContainsFunc(secret, unicode.IsControl) {
			return false, fmt.Errorf("%v: secret %d: want no control character, and no space at either end", v.source, i+1)
		}
		next = append(next, sha256.Sum256([]byte(secret)))
	}

	previous := v.accepted.Swap(&next)
	return !slices.Equal(*previous, next), nil
}

// Accepts reports whether secret is one of the source's secrets. It compares in constant time.
func (v *Verifier) Accepts(secret []byte) bool {
	presented := sha256.Sum256(secret)
	matched := 0
	for _, accepted := range *v.accepted.Load() {
		matched |= subtle.ConstantTimeCompare(presented[:], accepted[:])
	}
	return matched == 1
}

// AcceptsBearer reports whether the request has one of the source's secrets as its bearer token.
func (v *Verifier) AcceptsBearer(r *http.Request) bool {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.EqualFold(scheme, "Bearer") && v.Accepts([]byte(strings.TrimSpace(token)))
}
