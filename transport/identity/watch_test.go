package identity

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
)

// lockedBuffer is a log buffer that is safe for concurrent use.
type lockedBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) count(substring string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Count(b.text.String(), substring)
}

// newCertDir creates a certificate directory with a CA for cluster "c", and issues a certificate for each name.
func newCertDir(t *testing.T, nodes ...Name) *Folder {
	t.Helper()
	f, err := CreateFolder(filepath.Join(t.TempDir(), "tls"), "c", AuthorityLifetime)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range nodes {
		if _, err := f.Issue(name, time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	return f
}

// openNode1 opens the identity of node 1 in f. With a long polling interval, the identity is reloaded only when the
// test calls Reread.
func openNode1(t *testing.T, f *Folder, interval time.Duration) (*Identity, *lockedBuffer) {
	t.Helper()
	log := &lockedBuffer{}
	id, err := Open(Options{
		Files:          FilesIn(f.dir, 1),
		RereadInterval: interval,
		Logger:         slog.New(slog.NewTextHandler(log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = id.Close() })
	return id, log
}

// reread reloads the identity, and checks whether it changed.
func reread(t *testing.T, id *Identity, want bool) {
	t.Helper()
	if changed, err := id.Reread(); err != nil || changed != want {
		t.Fatalf("Reread: got changed = %v and error %v, want changed = %v", changed, err, want)
	}
}

// canConnect reports whether a and b accept each other in both directions.
func canConnect(t *testing.T, a, b *Identity) bool {
	t.Helper()
	for _, pair := range [][2]*Identity{{a, b}, {b, a}} {
		peer, serverErr, clientErr := handshake(t, pair[0].ServerTLS(basicOptions),
			pair[1].ClientTLS(basicOptions, pair[0].Node()))
		if serverErr != nil || clientErr != nil || peer != pair[1].Node() {
			return false
		}
	}
	return true
}

// The CA is rotated while two nodes run. One node always reloads before the other.
func TestAuthorityIsReplacedWithoutRestart(t *testing.T) {
	name1 := PeerName("c", 1)
	name2 := PeerName("c", 2)
	f := newCertDir(t, name1, name2)
	a, _ := openNode1(t, f, time.Hour)
	b, err := Open(Options{Files: FilesIn(f.dir, 2), RereadInterval: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = b.Close() }()

	applyAndReload := func(label string, change func() error) {
		t.Helper()
		if err := change(); err != nil {
			t.Fatalf("%s: %v", label, err)
		}
		for _, id := range []*Identity{a, b} {
			if !canConnect(t, a, b) {
				t.Errorf("%s: the nodes refuse each other before node %d has reloaded", label, id.Node())
			}
			if _, err := id.Reread(); err != nil {
				t.Fatalf("%s: node %d: %v", label, id.Node(), err)
			}
		}
		if !canConnect(t, a, b) {
			t.Errorf("%s: the nodes refuse each other", label)
		}
	}

	statusBefore := a.Status()
	applyAndReload("rotate", func() error { return f.Rotate(AuthorityLifetime) })
	if n := len(a.Status().Authorities); n != 2 {
		t.Errorf("got %d trusted CAs, want 2", n)
	}

	applyAndReload("renew node 2", func() error { _, err := f.Issue(name2, time.Hour); return err })
	applyAndReload("renew node 1", func() error { _, err := f.Issue(name1, 2*time.Hour); return err })
	applyAndReload("drop the old CA", f.DropOld)
	statusAfter := a.Status()
	if len(statusAfter.Authorities) != 1 || statusAfter.Authorities[0] == statusBefore.Authorities[0] ||
		statusAfter.Serial == statusBefore.Serial {
		t.Errorf("got status %+v before and %+v after the rotation, want a different CA and certificate", statusBefore,
			statusAfter)
	}
	if !statusAfter.NotAfter.After(statusBefore.NotAfter) || statusAfter.Rereads != 3 || statusAfter.RereadsFailed != 0 {
		t.Errorf("got %+v, want an expiry after %v and three reloads", statusAfter, statusBefore.NotAfter)
	}
}

func TestFailedReloadKeepsOldIdentity(t *testing.T) {
	f := newCertDir(t, PeerName("c", 1), PeerName("c", 2))
	id, log := openNode1(t, f, time.Hour)
	peer, err := LoadFiles(FilesIn(f.dir, 2))
	if err != nil {
		t.Fatal(err)
	}

	files := FilesIn(f.dir, 1)
	peerFiles := FilesIn(f.dir, 2)
	expiredPair, err := f.authority.Sign(PeerName("c", 1),
		Validity{time.Now().Add(-2 * time.Hour), time.Now().Add(-time.Hour)})
	if err != nil {
		t.Fatal(err)
	}

	copyFile := func(from, to string) error {
		text, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		return os.WriteFile(to, text, 0o600)
	}

	failedReloads := uint64(0)
	for _, c := range []struct {
		name       string
		breakFiles func() error
		reason     string
	}{
		{"no certificate", func() error { return os.Remove(files.Certificate) }, "no such file"},
		{"truncated certificate", func() error { return os.WriteFile(files.Certificate, []byte("-----BEGIN"), 0o600) },
			"PEM"},
		{"another node's key", func() error { return copyFile(peerFiles.Key, files.Key) }, "private key does not match"},
		{"another node's certificate and key", func() error {
			return errors.Join(copyFile(peerFiles.Key, files.Key), copyFile(peerFiles.Certificate, files.Certificate))
		}, "belongs to node 2"},
		{"expired", func() error { return writePair(files.Certificate, files.Key, expiredPair) }, "expired"},
		{"no CA", func() error { return os.WriteFile(files.Authority, nil, 0o600) }, "contains no certificate"},
		{"malformed revocation list", func() error { return os.WriteFile(files.Revoked, []byte("# none\nwhat\n"), 0o600) },
			"line 2"},
	} {
		savedFiles, err := files.read()
		if err != nil {
			t.Fatal(err)
		}
		if err := c.breakFiles(); err != nil {
			t.Fatal(err)
		}

		for range 3 { // a repeated failure counts once
			if _, err := id.Reread(); err == nil || !strings.Contains(err.Error(), c.reason) {
				t.Errorf("%s: Reread returned %v, want an error containing %q", c.name, err, c.reason)
			}
		}

		failedReloads++
		if s := id.Status(); s.RereadsFailed != failedReloads || !strings.Contains(s.Broken, c.reason) || s.Rereads != 0 {
			t.Errorf("%s: got status %+v, want %d failed reloads and the failure reason in the Broken field", c.name, s,
				failedReloads)
		}
		if !canConnect(t, id, peer) {
			t.Errorf("%s: the node no longer connects to its peer", c.name)
		}

		for name, text := range map[string][]byte{
			files.Authority:   savedFiles.authority,
			files.Certificate: savedFiles.certificate,
			files.Key:         savedFiles.key,
			files.Revoked:     savedFiles.revoked,
		} {
			if err := os.WriteFile(name, text, 0o600); err != nil {
				t.Fatal(err)
			}
		}

		reread(t, id, false)
		if s := id.Status(); s.Broken != "" {
			t.Errorf("%s: the status still reports a failure after the files were restored: %s", c.name, s.Broken)
		}
	}

	if n := log.count("keeping the old ones"); n != int(failedReloads) {
		t.Errorf("logged %d failed reloads, want %d", n, failedReloads)
	}
}

// A certificate file and its key file are replaced (swapped) one after the other. The brief mismatch must not be logged
// as an error.
func TestPeriodicReloadToleratesSwapInProgress(t *testing.T) {
	f := newCertDir(t, PeerName("c", 1))
	id, log := openNode1(t, f, RereadIntervalMin)
	slowSwaps := 0 // counts swaps slow enough for two polls to see mismatched files, as on a busy disk
	for range 20 {
		oldSerial := id.Status().Serial
		swapStart := time.Now()
		if _, err := f.Issue(PeerName("c", 1), time.Hour); err != nil {
			t.Fatal(err)
		}
		if time.Since(swapStart) >= RereadIntervalMin {
			slowSwaps++
		}
		poll.Until(t, "the new certificate is used", func() bool { return id.Status().Serial != oldSerial })
	}

	loggedFailures := log.count("keeping the old ones")
	if loggedFailures > slowSwaps {
		t.Errorf("logged %d failed reloads, but only %d swaps were slow enough to cause one", loggedFailures, slowSwaps)
	}
	if err := os.WriteFile(FilesIn(f.dir, 1).Key, []byte("nothing"), 0o600); err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "the corrupt key is detected", func() bool { return id.Status().Broken != "" })
	if err := id.Close(); err != nil {
		t.Fatal(err)
	}
	if n := log.count("keeping the old ones") - loggedFailures; n != 1 {
		t.Errorf("logged %d failed reloads, want 1", n)
	}
}

func TestNodeLogsOwnExpiryAndRevocation(t *testing.T) {
	f := newCertDir(t)
	pair, err := f.authority.Sign(PeerName("c", 1), Validity{time.Now().Add(-time.Hour), time.Now().Add(time.Minute)})
	if err != nil {
		t.Fatal(err)
	}

	files := FilesIn(f.dir, 1)
	if err := writePair(files.Certificate, files.Key, pair); err != nil {
		t.Fatal(err)
	}

	id, log := openNode1(t, f, RereadIntervalMin)
	if n := log.count("expires soon"); n != 1 {
		t.Errorf("logged %d expiry warnings, want 1", n)
	}
	if err := f.Revoke(Serial(pair.Leaf), "lost"); err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "the node logs its own revocation", func() bool { return log.count("certificate is revoked") == 1 })
	if got := id.Status().Revoked; got != 1 {
		t.Errorf("got %d revoked certificates, want 1: a revoked node must still load the revocation list", got)
	}
}

// The revocation list is first deleted, then read while it is partly copied, and finally shortened. Entries are dropped
// only if the same shorter list is read twice in a row.
func TestRevocationSurvivesMissingOrPartialList(t *testing.T) {
	f := newCertDir(t, PeerName("c", 1))
	for _, serial := range []string{"abcd01", "abcd02"} {
		if err := f.Revoke(serial, "lost"); err != nil {
			t.Fatal(err)
		}
	}

	id, log := openNode1(t, f, time.Hour)
	listFile := FilesIn(f.dir, 1).Revoked
	fullList, err := os.ReadFile(listFile)
	if err != nil {
		t.Fatal(err)
	}

	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(listFile, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	wantRevokedCount := func(label string, want int) {
		t.Helper()
		if got := id.Status().Revoked; got != want {
			t.Errorf("%s: got %d revoked certificates, want %d", label, got, want)
		}
	}

	wantShorterListIgnored := func(label string) {
		t.Helper()
		if changed, err := id.Reread(); changed || !errors.Is(err, errShorter) {
			t.Errorf("%s: got changed = %v and error %v, want false and %v", label, changed, err, errShorter)
		}
		wantRevokedCount(label, 2)
	}

	if err := os.Remove(listFile); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if changed, err := id.Reread(); changed || !errors.Is(err, errVanished) {
			t.Errorf("deleted list: got changed = %v and error %v, want false and %v", changed, err, errVanished)
		}
	}

	wantRevokedCount("deleted list", 2)
	if s := id.Status(); s.Broken == "" || s.RereadsFailed != 1 {
		t.Errorf("deleted list: got status %+v, want Broken to be set and one failed reload", s)
	}

	for _, partialList := range []string{"", "abcd01\n", "abcd01\nabcd"} { // all differ, so no content is read twice
		write(partialList)
		wantShorterListIgnored("partial copy")
	}

	write(string(fullList))
	reread(t, id, false)
	write("abcd01\nabcd")
	wantShorterListIgnored("partial copy after a complete one")
	write(string(fullList) + "abcd03\n")
	reread(t, id, true)
	wantRevokedCount("longer list", 3)
	if n := log.count("has lost entries"); n != 0 {
		t.Errorf("logged %d warnings about lost entries, want 0", n)
	}

	write("abcd03\n")
	if changed, err := id.Reread(); changed || !errors.Is(err, errShorter) {
		t.Errorf("shorter list: got changed = %v and error %v, want false and %v", changed, err, errShorter)
	}

	wantRevokedCount("shorter list, first read", 3)
	reread(t, id, true)
	wantRevokedCount("shorter list, second read", 1)
	if n := log.count("level=WARN msg=\"the list of revoked certificates has lost entries"); n != 1 {
		t.Errorf("logged %d warnings about lost entries, want 1", n)
	}
}
