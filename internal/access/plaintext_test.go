package access

import (
	"crypto/tls"
	"errors"
	"strings"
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

func TestEachRemoteAddressMustAskForPlaintext(t *testing.T) {
	for addresses, want := range map[string]bool{
		"": false, "a:1": false, "redis:1": false, "https://a:1": false, "rediss://a:1": false, "127.0.0.1:1": false,
		"http://a:1": true, "REDIS://a:1,": true, "http://a:1/2,http://b:1/2": true, "http://a:1,localhost:1": true,

		"http://a:1,b:1":                 false,
		"a:1,redis://127.0.0.1:1":        false,
		"http://[::1]:1,a:1":             false,
		"http://127.0.0.1:1,127.0.0.1:2": false,
		"http://127.0.0.1:1,":            true, // a tunnel
	} {
		if got := AsksForPlaintext(strings.Split(addresses, ",")...); got != want {
			t.Errorf("%s: got %v", addresses, got)
		}
	}
}
