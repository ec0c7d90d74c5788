package access

import (
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func writeLines(t *testing.T, file string, lines ...string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// wrapped returns the two lines of a base64 text that encodes size bytes.
func wrapped(size, columns int) []string {
	text := base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{0xff, 0xff, 0x61}, size)[:size])
	return []string{text[:columns], text[columns:]}
}

func TestOnlySecretsAreAcceptedAndSent(t *testing.T) {
	const secret = "7c1f0e5a9b3d48e2"
	for name, c := range map[string]struct {
		lines    []string
		accepted []int // indexes of lines
	}{
		"comments":           {[]string{"#", "# Ansible managed ", "\t; by Puppet", "// generated", secret}, []int{4}},
		"without a space":    {[]string{";generated", "//generated", "//\tby Puppet", "//Production", secret}, []int{4}},
		"slashes":            {[]string{"//" + secret, strings.Repeat("/", 40), "//do-not-edit-this", secret}, []int{3}},
		"base64 with //":     {[]string{"# comment", "//9hQx3kT0b+Zr1uVw8yAg==", secret}, []int{1, 2}},
		"disabled secret":    {[]string{"#" + secret, secret}, []int{1}},
		"disabled hex":       {[]string{"//" + secret + "a7", secret}, []int{1}}, // also valid base64 text
		"boundaries":         {[]string{"-----BEGIN SECRET-----", secret, "==========", "   "}, []int{1}},
		"short lines":        {[]string{"hunter2", secret, "EOF"}, []int{1}},
		"rotation":           {[]string{"hunter22", "correct horse battery", secret}, []int{0, 1, 2}},
		"after hex":          {[]string{strings.Repeat(secret, 4), "newpassword1"}, []int{0, 1}},
		"openssl, 50 bytes":  {wrapped(50, 64), []int{0}},
		"openssl, 56 bytes":  {wrapped(56, 64), []int{0}},
		"base64, 64 bytes":   {wrapped(64, 76), []int{0}},
		"long second line":   {wrapped(96, 64), []int{0, 1}},
		"one short line":     {[]string{"pw"}, []int{0}},
		"one line with #":    {[]string{"#pw"}, []int{0}},
		"only short secrets": {[]string{"# comment", "pw", "pw2"}, []int{1}},
		"many comments":      {append(slices.Repeat([]string{"# comment"}, 40), secret), []int{40}},
	} {
		t.Run(name, func(t *testing.T) {
			source := Source{File: filepath.Join(t.TempDir(), "secret")}
			writeLines(t, source.File, c.lines...)
			v, err := NewVerifier(source)
			if err != nil {
				t.Fatal(err)
			}

			warnings := strings.Join(v.Warnings(), "\n")
			for i, text := range c.lines {
				if got := v.Accepts([]byte(text)); got != slices.Contains(c.accepted, i) {
					t.Errorf("Accepts(%q) = %v", text, got)
				}
				if strings.Contains(warnings, text) {
					t.Errorf("the warnings contain %q: %s", text, warnings)
				}
			}

			skipped := min(len(c.lines)-len(c.accepted), warningsMax)
			if got := strings.Count(warnings, "skipped"); got != skipped {
				t.Errorf("got the warnings %q, want %d skipped lines", warnings, skipped)
			}
			if got, err := source.First(); got != c.lines[c.accepted[0]] || err != nil {
				t.Errorf("a client sends %q (%v), want the first accepted line", got, err)
			}
		})
	}
}

func TestRotationAwayFromAnOnlyLine(t *testing.T) {
	const next = "7c1f0e5a9b3d48e2"
	for only, remains := range map[string]bool{"short": true, "# placeholder": false} {
		source := Source{File: filepath.Join(t.TempDir(), "secret")}
		writeLines(t, source.File, only)
		v, err := NewVerifier(source)
		if err != nil {
			t.Fatal(err)
		}

		for _, lines := range [][]string{{only, next}, {only, next}, {next}} {
			writeLines(t, source.File, lines...)
			if _, err := v.Reload(); err != nil {
				t.Fatal(err)
			}
			if got := v.Accepts([]byte(only)); got != (remains && len(lines) == 2) || !v.Accepts([]byte(next)) {
				t.Errorf("%q: the first secret is accepted: %v, and the second: %v", lines, got, v.Accepts([]byte(next)))
			}
		}
	}
}

// A script that writes a header and then fetches the secret leaves such a file for a while.
func TestHeaderDoesNotBecomeTheSecret(t *testing.T) {
	const header, secret = "# Ansible managed", "7c1f0e5a9b3d48e2"
	source := Source{File: filepath.Join(t.TempDir(), "secret")}
	writeLines(t, source.File, header, secret)
	v, err := NewVerifier(source)
	if err != nil {
		t.Fatal(err)
	}

	writeLines(t, source.File, header)
	for range 2 {
		if _, err := v.Reload(); err == nil || strings.Contains(err.Error(), header) {
			t.Errorf("got %v, want an error without the line's text", err)
		}
		if v.Accepts([]byte(header)) || !v.Accepts([]byte(secret)) {
			t.Fatal("the header has replaced the secret")
		}
	}

	writeLines(t, source.File, "#"+secret)
	if _, err := v.Reload(); err != nil || !v.Accepts([]byte("#"+secret)) {
		t.Errorf("a new only line is not accepted: %v", err)
	}
}

func TestOldSecretIsNotMistakenForAWrappedEnd(t *testing.T) {
	const old = "oldpassword1"
	source := Source{File: filepath.Join(t.TempDir(), "secret")}
	writeLines(t, source.File, old)
	v, err := NewVerifier(source)
	if err != nil {
		t.Fatal(err)
	}

	writeLines(t, source.File, wrapped(48, 64)[0], old)
	if _, err := v.Reload(); err != nil || !v.Accepts([]byte(old)) {
		t.Errorf("the old secret is not accepted during the rotation: %v", err)
	}
}
