package identity

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// If a CA is created in a Git checkout, its key must not be committed by accident.
func TestKeysAreIgnoredByGit(t *testing.T) {
	for _, existingContent := range []string{"", "mine\n"} {
		dir := t.TempDir()
		ignoreFile := filepath.Join(dir, ".gitignore")
		want := "*.key\n"
		if existingContent != "" {
			want = existingContent
			if err := os.WriteFile(ignoreFile, []byte(existingContent), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := CreateFolder(dir, "orders", time.Hour); err != nil {
			t.Fatal(err)
		}
		if text, err := os.ReadFile(ignoreFile); err != nil || string(text) != want {
			t.Errorf(".gitignore: got %q, %v; want %q", text, err, want)
		}
	}

	if ok, err := filepath.Match("*.key", AuthorityKeyFile); !ok || err != nil {
		t.Errorf("%s does not match the ignore pattern", AuthorityKeyFile)
	}
}

// The test simulates a crash after each step of a CA rotation, and checks that the certificate directory remains
// usable.
func TestRotationSurvivesCrashAtEveryStep(t *testing.T) {
	name1 := PeerName("c", 1)
	name2 := PeerName("c", 2)
	for steps := range 5 {
		f := newCertDir(t, name1, name2)
		node1, _ := openNode1(t, f, time.Hour)
		newCA, err := NewAuthority("c")
		if err != nil {
			t.Fatal(err)
		}

		newCA.trusted = append(newCA.trusted, f.authority.trusted...)
		changes, err := f.rotation(newCA)
		if err != nil {
			t.Fatal(err)
		}
		if len(changes) != 4 {
			t.Fatalf("the rotation has %d steps, want 4", len(changes))
		}

		for _, c := range changes[:steps] {
			if err := c.apply(); err != nil {
				t.Fatal(err)
			}
		}

		reopenedDir, err := OpenFolder(f.dir)
		if err != nil {
			t.Errorf("after %d steps: %v", steps, err)
			continue
		}

		want := f.authority.cert
		if steps >= 3 {
			want = newCA.cert
		}
		if !reopenedDir.authority.cert.Equal(want) {
			t.Errorf("after %d steps: the wrong CA issues certificates", steps)
		}

		_, err = node1.Reread()
		if _, issueErr := reopenedDir.Issue(name2, time.Hour); err != nil || issueErr != nil {
			t.Fatalf("after %d steps: Reread returned %v and Issue returned %v, want no errors", steps, err, issueErr)
		}

		node2, err := LoadFiles(FilesIn(f.dir, 2))
		if err != nil || !canConnect(t, node1, node2) {
			t.Errorf("after %d steps: the nodes refuse each other: %v", steps, err)
		}
		if err := reopenedDir.Rotate(AuthorityLifetime); err != nil {
			t.Errorf("after %d steps: %v", steps, err)
		}

		for _, name := range []Name{name1, name2} {
			if _, err := reopenedDir.Issue(name, time.Hour); err != nil {
				t.Errorf("after %d steps: %v", steps, err)
			}
		}
		if err := reopenedDir.DropOld(); err != nil {
			t.Errorf("after %d steps: %v", steps, err)
		}
		if node1, err := LoadFiles(FilesIn(f.dir, 1)); err != nil || len(node1.current.Load().authorities) != 1 {
			t.Errorf("after %d steps: want only one trusted CA after DropOld (load error: %v)", steps, err)
		}
	}
}

// RevokeHolder revokes all certificates that were issued to a node. It must work even if the node's files are lost,
// since that is a common reason to revoke.
func TestRevokeHolderWorksWithoutCertificateFile(t *testing.T) {
	name1 := PeerName("c", 1)
	for caseName, breakFile := range map[string]func(file string) error{
		"missing": os.Remove,
		"corrupt": func(file string) error { return os.WriteFile(file, []byte("-----BEGIN"), 0o600) },
	} {
		f := newCertDir(t, name1, name1, PeerName("c", 12))
		if err := breakFile(filepath.Join(f.dir, "node-1.crt")); err != nil {
			t.Fatal(err)
		}

		serials, err := f.RevokeHolder(name1)
		if err != nil || len(serials) != 2 {
			t.Fatalf("%s: RevokeHolder = %v, %v; want two serial numbers", caseName, serials, err)
		}
		if n, err := f.Revoked(); err != nil || n != 2 {
			t.Errorf("%s: got %d revoked certificates, %v, want 2", caseName, n, err)
		}
		if newSerials, err := f.RevokeHolder(name1); err != nil || len(newSerials) != 0 {
			t.Errorf("%s: second RevokeHolder = %v, %v; want no serial numbers", caseName, newSerials, err)
		}
		if known, err := f.Knows(name1); err != nil || !known {
			t.Errorf("%s: Knows does not report the holder: %v", caseName, err)
		}
		if known, err := f.KnowsSerial(serials[1]); err != nil || !known {
			t.Errorf("%s: KnowsSerial does not report the serial number: %v", caseName, err)
		}
	}

	if _, err := newCertDir(t).RevokeHolder(name1); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("holder without certificates: got %v, want %v", err, fs.ErrNotExist)
	}
}
