package hosts

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestOnlyKnownPrivateRangesAreNotPublic(t *testing.T) {
	for want, addresses := range map[bool]string{
		true: "203.0.113.5 2001:db8::5 ::ffff:203.0.113.5 2001:db8::5%eth0 0.0.0.0 :: ::ffff:0.0.0.0 172.32.0.1 a.name",
		false: "10.0.0.5 172.16.0.1 192.168.0.1 100.64.0.5 198.18.0.1 240.0.0.1 169.254.0.1 127.0.0.11 " +
			"fd00::5 fe80::1%eth0 ::1 ::ffff:10.0.0.5",
	} {
		for address := range strings.FieldsSeq(addresses) {
			ip, _ := netip.ParseAddr(address) // a name gives the zero address
			if got := isPublic(ip); got != want {
				t.Errorf("%s: got public = %v, want %v", address, got, want)
			}
		}
	}
}

// No port is opened on the public address, which the host does not have.
func TestPublicAddressIsRefusedUnlessEveryPortIsProtected(t *testing.T) {
	t.Parallel()
	public := openFakeHostsAt(t, "203.0.113.5", "vm1")
	private := openFakeHosts(t, "vm1")

	for plaintext, settings := range map[Plaintext]string{
		{Peer: true}:               "add -L transport=tls ",
		{Client: true}:             "add -L client_tls=on,",
		{Peer: true, Client: true}: "add -L client_tls=on -L transport=tls ",
	} {
		err := public.RefusePublic(plaintext.Unprotected())
		for _, want := range []string{"vm1=203.0.113.5", "vm1=10.0.0.5", settings, "--insecure"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%+v: got %v, want an error with %q", plaintext, err, want)
			}
		}
		if err := private.RefusePublic(plaintext.Unprotected()); err != nil {
			t.Errorf("%+v on a private address: %v", plaintext, err)
		}
	}

	c := public.of(1)
	if c.Address() != "203.0.113.5" || !slices.Contains(c.Hello().Addresses, netip.MustParseAddr(c.ListenAddress())) {
		t.Errorf("got a node on %s as %s, want an interface's address as the given one", c.ListenAddress(), c.Address())
	}
	if err := public.RefusePublic(Plaintext{}.Unprotected()); err != nil {
		t.Errorf("protected ports: %v", err)
	}
}
