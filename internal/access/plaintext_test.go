package access

import (
	"crypto/tls"
	"errors"
	"testing"
)

func TestSecretStaysOnLoopbackByDefault(t *testing.T) {
	for address, remote := range map[string]bool{
		"127.0.0.1:1": false, "127.8.0.1:1": false, "[::1]:1": false, "LocalHost:1": false, ":1": false, "0.0.0.0:1": false,
		"10.0.0.5:1": true, "[2001:db8::1]:1": true, "db1:1": true, "localhost.example:1": true, "127.0.0.1.example:1": true,
	} {
		err := Credentials{Secret: testSecret}.CheckAddresses("http", "127.0.0.1:1", address)
		if errors.Is(err, ErrPlaintext) != remote {
			t.Errorf("%s: got %v, want a refusal: %v", address, err, remote)
		}

		for _, c := range []Credentials{
			{},
			{Secret: testSecret, TLS: new(tls.Config)},
			{Secret: testSecret, AllowPlaintext: true},
		} {
			if err := c.CheckAddresses("http", address); err != nil {
				t.Errorf("%s with %+v: %v", address, c, err)
			}
		}
	}
}

func TestOnlyAPlaintextSchemeAsksForPlaintext(t *testing.T) {
	for address, want := range map[string]bool{
		"http://a:1": true, "REDIS://a:1": true, "a:1": false, "redis:1": false, "https://a:1": false, "rediss://a:1": false,
	} {
		if got := AsksForPlaintext("b:1", address); got != want {
			t.Errorf("%s: got %v", address, got)
		}
	}
}
