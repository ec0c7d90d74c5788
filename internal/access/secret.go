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

	"github.com/raftmark/raftmark/internal/textfile"
)

// Limits of a [Verifier].
const (
	secretBytesMax = 4 << 10
	secretsMax     = 16
	warningsMax    = 16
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

// First returns the secret that a client sends to a node, or "" if the source is not set.
func (s Source) First() (string, error) {
	if !s.IsSet() {
		return "", nil
	}

	lines, err := s.read()
	if err != nil {
		return "", err
	}

	i := slices.IndexFunc(lines, line.isSecret)
	if i < 0 {
		return "", fmt.Errorf("%v: %w", s, errNoSecret)
	}
	return lines[i].text, nil
}

// errNoPassword does not quote a line, because any line may be the password.
var errNoPassword = errors.New("no password: want a secret, or exactly one line that begins with a letter or a " +
	"digit; pass any other password in REDISCLI_AUTH, or with password_env in a system file")

// Password is like First, for a server that may accept any text as its password. If the source has no secret, it
// returns the only line that begins with a letter or a digit. The result must never be used to protect a port.
func (s Source) Password() (string, error) {
	if !s.IsSet() {
		return "", nil
	}

	lines, err := s.read()
	if err != nil {
		return "", err
	}

	if i := slices.IndexFunc(lines, line.isSecret); i >= 0 {
		return lines[i].text, nil
	}

	lines = slices.DeleteFunc(lines, func(l line) bool { return !l.beginsAlphanumeric() })
	if len(lines) != 1 {
		return "", fmt.Errorf("%v: %w", s, errNoPassword)
	}
	return lines[0].text, nil
}

// Rereadable reports whether the source is a regular file. Opening a pipe again would block.
func (s Source) Rereadable() bool { return isRegular(s.File) }

func isRegular(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode().IsRegular()
}

// ErrUnset does not name the variable, because a likely mistake puts the secret in place of the name.
var ErrUnset = errors.New("the environment variable is empty or not set: want the name of a variable, not its value")

func (s Source) read() ([]line, error) {
	raw := []byte(os.Getenv(s.Env))
	if s.File != "" {
		var err error
		raw, err = textfile.Read(s.File)
		if err != nil {
			return nil, err
		}
	} else if len(raw) == 0 {
		return nil, ErrUnset
	}
	return splitLines(string(textfile.Decode(raw))), nil
}

// digest stands for a secret in comparisons, whose duration then does not depend on the secret's length.
type digest = [sha256.Size]byte

// Verifier checks the secrets that clients present. Its methods are safe for concurrent use.
type Verifier struct {
	source  Source
	current atomic.Pointer[loaded]
}

// loaded is one version of a source.
type loaded struct {
	accepted []digest
	warnings []string
}

// NewVerifier reads the source. It returns nil if the source is not set.
func NewVerifier(source Source) (*Verifier, error) {
	if !source.IsSet() {
		return nil, nil
	}

	v := &Verifier{source: source}
	v.current.Store(new(loaded))
	if _, err := v.Reload(); err != nil {
		return nil, err
	}
	return v, nil
}

// Reload reads the source again. After an error, the previous secrets remain in use.
func (v *Verifier) Reload() (changed bool, err error) {
	lines, err := v.source.read()
	if err != nil {
		return false, err
	}

	next, err := load(lines)
	if err != nil {
		return false, fmt.Errorf("%v: %w", v.source, err)
	}

	previous := v.current.Swap(next)
	return !slices.Equal(previous.accepted, next.accepted) || !slices.Equal(previous.warnings, next.warnings), nil
}

func load(lines []line) (*loaded, error) {
	next := new(loaded)
	for _, l := range lines {
		switch {
		case l.isSecret() && len(l.text) > secretBytesMax:
			return nil, fmt.Errorf("line %d: %d bytes: want at most %d", l.number, len(l.text), secretBytesMax)
		case l.isSecret():
			next.accepted = append(next.accepted, sha256.Sum256([]byte(l.text)))
		case len(next.warnings) < warningsMax:
			next.warnings = append(next.warnings, fmt.Sprintf("line %d is not a secret: it is skipped", l.number))
		}
	}

	if len(next.accepted) == 0 {
		return nil, errNoSecret
	}
	if len(next.accepted) > secretsMax {
		return nil, fmt.Errorf("%d secrets: want at most %d", len(next.accepted), secretsMax)
	}
	return next, nil
}

// Warnings describes the skipped lines by their numbers, without their text.
func (v *Verifier) Warnings() []string { return v.current.Load().warnings }

// Accepts reports whether secret is one of the source's secrets. It compares in constant time.
func (v *Verifier) Accepts(secret []byte) bool {
	presented := sha256.Sum256(secret)
	matched := 0
	for _, accepted := range v.current.Load().accepted {
		matched |= subtle.ConstantTimeCompare(presented[:], accepted[:])
	}
	return matched == 1
}

// AcceptsBearer reports whether the request has one of the source's secrets as its bearer token.
func (v *Verifier) AcceptsBearer(r *http.Request) bool {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.EqualFold(scheme, "Bearer") && v.Accepts([]byte(strings.TrimSpace(token)))
}
