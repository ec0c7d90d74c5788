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

	write("\xef\xbb\xbfthe-old-secret-0001\r\n\r\nthe-new-secret-0002\r\n")
	v, err := NewVerifier(source)
	if err != nil {
		t.Fatal(err)
	}
	if first, err := source.First(); first != "the-old-secret-0001" || err != nil {
		t.Errorf("First: got %q and %v, want the-old-secret-0001", first, err)
	}

	for _, invalid := range []string{
		"", "\n", " \n", "# hunter2\n#\n", "# Ansible managed\n", "hunter2!\n",
		strings.Repeat("hunter2", 600), strings.Repeat("hunter2-hunter2!\n", 17),
	} {
		write(invalid)
		if _, err := v.Reload(); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%.20q: got %v, want an error without the secret", invalid, err)
		}
		for secret, want := range map[string]bool{
			"the-old-secret-0001": true, "the-new-secret-0002": true, "": false, "hunter2!": false,
		} {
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
	for _, seed := range []string{"a\r\nb\n", "#\n7c1f0e5a9b3d48e2\n", "\xff\xfea\x00", "\n", "rediss://a:1/", "redis://u:p@a:1"} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, text string) {
		for _, l := range splitLines(text) {
			if l.text == "" || (l.isSecret() && (l.text[0] == '#' || len(strings.Fields(l.text)) != 1)) {
				t.Fatalf("got the line %+v", l)
			}
		}

		addresses, config, err := ParseAddresses([]string{text}, "redis", "")
		wantTLS := strings.HasPrefix(strings.ToLower(text), "rediss://")
		if err == nil && (strings.Contains(addresses[0], "://") || (config != nil) != wantTLS) {
			t.Fatalf("got %q, with TLS: %v", addresses, config != nil)
		}
	})
}

func TestErrorOmitsASecretGivenAsTheVariableName(t *testing.T) {
	if _, err := NewVerifier(Source{Env: "hunter2"}); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want an error without the name", err)
	}
}
