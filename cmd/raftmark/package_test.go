package main

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
)

// The test installs the Debian package for this architecture, and runs raftmark bench quick as a new user would. "make
// test-package" sets RAFTMARK_PACKAGES to the directory that contains the packages.
func TestDebianPackageRunsBenchmark(t *testing.T) {
	packageDir := os.Getenv("RAFTMARK_PACKAGES")
	if packageDir == "" {
		t.Skip("RAFTMARK_PACKAGES is not set, see make test-package")
	}

	dpkg, err := exec.LookPath("dpkg")
	if err != nil {
		t.Skip("dpkg is not installed")
	}

	debFiles, err := filepath.Glob(filepath.Join(packageDir, "*_"+runtime.GOARCH+".deb"))
	if err != nil || len(debFiles) != 1 {
		t.Fatalf("got packages %v (error %v) in %s, want one package for %s", debFiles, err, packageDir, runtime.GOARCH)
	}

	root := t.TempDir()
	installPackage(t, dpkg, root, debFiles[0])
	binary := filepath.Join(root, "usr/bin/raftmark")
	version, err := exec.Command(binary, "version").Output()
	if err != nil {
		t.Fatal(err)
	}

	workDir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), binary, "bench", "quick")
	cmd.Dir = workDir
	out, err := cmd.CombinedOutput()
	var exitErr *exec.ExitError
	if err != nil && !(errors.As(err, &exitErr) && exitErr.ExitCode() == int(exit.Invalid)) {
		t.Fatalf("raftmark bench quick: %v\n%s", err, out)
	}

	pages, err := filepath.Glob(filepath.Join(workDir, "results/*-quick/report/index.html"))
	if err != nil || len(pages) != 1 {
		t.Fatalf("got report pages %v (error %v), want one\n%s", pages, err, out)
	}

	data, err := os.ReadFile(filepath.Join(pages[0], "../..", result.ManifestFile))
	if err != nil {
		t.Fatal(err)
	}

	var manifest result.Manifest
	if err := json.Unmarshal(data, &manifest); err != nil {
		t.Fatal(err)
	}
	if manifest.Version == "" || !strings.HasPrefix(string(version), "raftmark "+manifest.Version+",") {
		t.Errorf("the manifest has version %q, but the program prints %q", manifest.Version, version)
	}
}

// installPackage installs a package into the empty root directory, and checks its files.
func installPackage(t *testing.T, dpkg, root, file string) {
	t.Helper()
	for _, dir := range []string{"info", "updates"} {
		if err := os.MkdirAll(filepath.Join(root, "var/lib/dpkg", dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(root, "var/lib/dpkg/status"), nil, 0o644); err != nil {
		t.Fatal(err)
	}

	cmd := exec.CommandContext(t.Context(), dpkg, "--root="+root, "--force-not-root", "--install", file)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("dpkg: %v\n%s", err, out)
	}

	for _, name := range []string{
		"bin/raftmark", "share/man/man1/raftmark.1.gz", "share/bash-completion/completions/raftmark",
		"share/zsh/vendor-completions/_raftmark", "share/fish/vendor_completions.d/raftmark.fish",
	} {
		if info, err := os.Stat(filepath.Join(root, "usr", name)); err != nil || info.Size() == 0 {
			t.Errorf("/usr/%s is missing or empty: file info %v, error %v", name, info, err)
		}
	}
}
