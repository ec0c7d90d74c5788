package access

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"errors"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const testSecret = "7c1f0e5a9b3d48e2"

// sourceWith returns a source whose file has the given text.
func sourceWith(t *testing.T, text string) Source {
	t.Helper()
	source := Source{File: filepath.Join(t.TempDir(), "secret")}
	if err := os.WriteFile(source.File, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return source
}

func TestOtherLinesAreNeverSecrets(t *testing.T) {
	for _, text := range []string{
		"# Ansible managed", "#Ansible_managed", "// Managed by Puppet", "//ManagedByPuppetLab", "--Ansible_managed",
		"/*Ansible_managed*/", "<!--Ansible_managed-->", ";generated_by_salt", "REM Ansible managed",
		"-----BEGIN_SECRET-----", "================",
		"################", "----------------", "////////////////", "xxxxxxxxxxxxxxxx", "+-+-+-+-+-+-+-+-",
		"{{vault_password}}", "${RAFTMARK_PASSWORD}", "#" + testSecret, "//" + testSecret, testSecret[1:],
		"/etc/redis/passwords", "//Generated2027ByOps", "//" + testSecret + "ab", "//9hQx3kT0b+Zr1uVw8yAg==",
		testSecret + "\x7f", testSecret + " # the old one",
	} {
		alone := sourceWith(t, text+"\n")
		if _, err := NewVerifier(alone); !errors.Is(err, errNoSecret) || strings.Contains(err.Error(), text) {
			t.Errorf("%q alone: a node gets %v, want errNoSecret without the line", text, err)
		}
		if _, err := alone.First(); !errors.Is(err, errNoSecret) {
			t.Errorf("%q alone: a client gets %v, want errNoSecret", text, err)
		}

		header := sourceWith(t, text+"\n"+testSecret+"\n")
		v, err := NewVerifier(header)
		if err != nil {
			t.Fatal(err)
		}
		if v.Accepts([]byte(text)) || !v.Accepts([]byte(testSecret)) {
			t.Errorf("%q above a secret: want only the secret to be accepted", text)
		}
		if want := []string{"line 1 is not a secret: it is skipped"}; !slices.Equal(v.Warnings(), want) {
			t.Errorf("%q above a secret: got the warnings %q, want %q", text, v.Warnings(), want)
		}
		if got, err := header.First(); got != testSecret {
			t.Errorf("%q above a secret: a client sends %q (%v)", text, got, err)
		}
	}
}

func TestGeneratedTextsAreSecrets(t *testing.T) {
	texts := []string{rand.Text(), "/K9hQx3kT0b+Zr1uVw8yAg==", "+K3hQxakTcb/ZrduVwEyAgRt", "Tr0ub4dor&3-$taple!"}
	random := mathrand.NewChaCha8([32]byte{})
	for range 20_000 {
		raw := make([]byte, 32)
		_, _ = random.Read(raw) // never fails
		texts = append(texts, hex.EncodeToString(raw[:16]), base64.StdEncoding.EncodeToString(raw))
	}

	for _, text := range texts {
		if !(line{text: text}).isSecret() && !strings.HasPrefix(text, "//") {
			t.Errorf("%q is not a secret", text)
		}
	}
}

func TestEditorsDoNotChangeTheSecret(t *testing.T) {
	for _, text := range []string{
		testSecret, "\xef\xbb\xbf" + testSecret + "\r\n", testSecret + " \t\n \n", "\n  " + testSecret + "\u00a0\r",
	} {
		if got, err := sourceWith(t, text).First(); got != testSecret {
			t.Errorf("%q: got %q and %v", text, got, err)
		}
	}
}

func TestPasswordOfAnotherServerIsNeverAComment(t *testing.T) {
	for text, want := range map[string]string{
		"pw\r\n":                    "pw",
		"two words \n":              "two words",
		"pw\n# rotated in May\n":    "pw",
		"# put the password here\n": "",
		"# old\n#" + testSecret:     "",
		"Password:\npw\n":           "",
		"# Ansible managed\npw\n":   "pw",
		"# Ansible managed\n" + testSecret + "\nnext" + testSecret: testSecret,
		" \n": "",
	} {
		if got, err := sourceWith(t, text).Password(); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q and %v, want %q", text, got, err, want)
		}
	}
}
