package access

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestVerifierKeepsItsSecretsIfTheFileIsInvalid(t *testing.T) {
	source := Source{File: filepath.Join(t.TempDir(), "secret")}
	write := func(text string) {
		if err := os.WriteFile(source.File, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	write("\xef\xbb\xbfold\r\n\r\nnew\r\n")
	v, err := NewVerifier(source)
	if err != nil {
		t.Fatal(err)
	}
	if first, err := source.First(); first != "old" || err != nil {
		t.Errorf("First: got %q and %v, want old", first, err)
	}

	for _, invalid := range []string{
		"", "\n", "hunter2\n \n", "hunter2\x7f", strings.Repeat("hunter2", 600), strings.Repeat("hunter2\n", 17),
	} {
		write(invalid)
		if _, err := v.Reload(); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%.20q: got %v, want an error without the secret", invalid, err)
		}
		for secret, want := range map[string]bool{"old": true, "new": true, "": false, "ol": false, "hunter2": false} {
			if got := v.Accepts([]byte(secret)); got != want {
				t.Errorf("after %.20q: Accepts(%q) = %v", invalid, secret, got)
			}
		}
	}
}

func TestParseAddresses(t *testing.T) {
	for given, want := range map[string]string{
		"a:1 b:2":                    "a:1 b:2 plaintext",
		"redis://a:1/":               "a:1 plaintext",
		"REDISS://a:1 [::1]:2":       "a:1 [::1]:2 TLS",
		"rediss://a:1 redis://b:2":   "want one scheme",
		"https://a:1":                "want redis, rediss or none",
		"rediss://:hunter2@a:1":      "contains credentials",
		"rediss://a:1?token=hunter2": "without a path or a query",
	} {
		addresses, config, err := ParseAddresses(strings.Fields(given), "redis", "")
		got := strings.Join(addresses, " ") + map[bool]string{true: " TLS", false: " plaintext"}[config != nil]
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: got %q, want %q", given, got, want)
		}
	}
}

func FuzzSecretsAndAddresses(f *testing.F) {
	for _, seed := range []string{"a\r\nb\n", "\xff\xfea\x00", "\n", "rediss://a:1/", "redis://u:p@a:1"} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, text string) {
		secrets, err := parseSecrets([]byte(text))
		if (err == nil) != (len(secrets) > 0) {
			t.Fatalf("got %q and %v, want either secrets or an error", secrets, err)
		}
		for _, secret := range secrets {
			if secret == "" || strings.ContainsAny(secret, "\r\n") {
				t.Fatalf("got the secret %q", secret)
			}
		}

		addresses, config, err := ParseAddresses([]string{text}, "redis", "")
		wantTLS := strings.HasPrefix(strings.ToLower(text), "rediss://")
		if err == nil && (strings.Contains(addresses[0], "://") || (config != nil) != wantTLS) {
			t.Fatalf("got %q, with TLS: %v", addresses, config != nil)
		}
	})
}

func TestPasswordFileMayHaveSeveralLines(t *testing.T) {
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("first\nsecond\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := ReadPassword(file); got != "first\nsecond" || err != nil {
		t.Errorf("got %q and %v, want both lines", got, err)
	}
}

func TestErrorOmitsASecretGivenAsTheVariableName(t *testing.T) {
	if _, err := NewVerifier(Source{Env: "hunter2"}); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want an error without the name", err)
	}
}
