package agent

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/script"
	"github.com/raftmark/raftmark/internal/version"
)

func TestParseHostFormats(t *testing.T) {
	for text, want := range map[string]string{ // value: "ssh arguments|directory", or a substring of the error
		"ssh://me@vm1:2222":             "-p 2222 me@vm1|",
		"ssh://vm1/data":                "vm1|/data",
		"ssh://[::1]:22/~/data":         "-p 22 ::1|~/data",
		"ssh://vm1:2222=10.0.0.5:/data": "-p 2222 vm1|/data",
		"vm1=[fd00::13]:/data":          "vm1|/data",
		"vm1:~/a/b":                     "vm1|~/a/b",
		"me@fe80::1:~":                  "me@fe80::1|~",
		"vm1:2222":                      "write a port as ssh://HOST:PORT",
		"vm1:data/raft":                 "a directory as HOST:/DIR",
		"vm1:~other/data":               "must begin with / or ~/",
		"ssh://me:password@vm1":         "without a password",
		"ssh://vm1:70000":               "port 70000: must be 1 to 65535",
	} {
		h, err := ParseHost(text)
		if err != nil {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("host %s: got error %v, want %s", text, err, want)
			}
			continue
		}
		command := h.command(Options{}, nil)
		if got := strings.Join(command[4:len(command)-1], " ") + "|" + h.Dir; got != want || command[0] != "sh" {
			t.Errorf("host %s: got arguments %s and program %s, want arguments %s and program sh", text, got, command[0], want)
		}
	}
}

// connectToFakeHost connects to a fake host whose shell first runs loginCommands.
func connectToFakeHost(t *testing.T, h Host, loginCommands string) (*Client, error) {
	t.Helper()
	clients, err := ReachAll(t.Context(), []Host{h}, Options{Program: wrapperScript(t), SSH: fakeSSH(loginCommands)})
	if err != nil {
		return nil, err
	}
	t.Cleanup(clients[0].Close)
	return clients[0], nil
}

func TestAgentHandlesReadOnlyAndNoexecHome(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	home := t.TempDir()
	tmp := t.TempDir()
	loginCommands := "unset XDG_CACHE_HOME; export TMPDIR=" + tmp + " HOME="
	c, err := connectToFakeHost(t, Host{Name: "vm1", Dir: "~/data"}, loginCommands+home+";")
	if err != nil || filepath.Dir(c.Hello().Dir) != home+"/data" {
		t.Fatalf("host directory ~/data: got error %v, want a session directory under ~/data", err)
	}

	c, err = connectToFakeHost(t, Host{Name: "vm1"},
		loginCommands+os.DevNull+";") // not even root can create files in /dev/null
	if err != nil || !strings.HasPrefix(c.Hello().Dir, tmp) {
		t.Fatalf("read-only home directory: got error %v, want a session directory in TMPDIR", err)
	}

	// Simulate a noexec mount with a chmod that ignores files in the home directory.
	home, bin := t.TempDir(), t.TempDir()
	script.Write(t, filepath.Join(bin, "chmod"), `case $2 in `+home+`/*) ;; *) exec /bin/chmod "$@";; esac`)
	c, err = connectToFakeHost(t, Host{Name: "vm1"}, loginCommands+home+" PATH="+bin+":$PATH;")
	if err != nil || !strings.HasPrefix(c.Hello().Dir, home) {
		t.Fatalf("noexec home directory: got error %v, want a session directory under the home directory", err)
	}
}

func TestHostWithDifferentPlatformUsesInstalledBinary(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, c := range []struct{ version, want string }{
		{version.Of().String(), ""},
		{"v0.0.1, go1.26", "it has raftmark v0.0.1: install raftmark"},
	} {
		bin := t.TempDir()
		script.Write(t, filepath.Join(bin, "uname"), "echo Linux mips")
		script.Write(t, filepath.Join(bin, "raftmark"),
			`[ "$1" = version ] && exec echo "raftmark `+c.version+`"; exec `+wrapperScript(t)+` "$@"`)
		_, err := connectToFakeHost(t, Host{Name: "vm1", Dir: t.TempDir()}, "export PATH="+bin+":$PATH;")
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("installed version %s: got error %v, want error text %q (empty means no error)", c.version, err, c.want)
		}
	}
}

func TestBinariesAreMatchedByPlatformAndVersion(t *testing.T) {
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if platform, err := platformOf(executable); platform != runtime.GOOS+"/"+runtime.GOARCH {
		t.Errorf("platformOf(test binary) = %q, %v; want the current platform", platform, err)
	}
	if CheckPrograms([]string{executable, executable}) == nil || CheckPrograms([]string{wrapperScript(t)}) == nil {
		t.Error("CheckPrograms accepted two binaries for one platform, or a shell script")
	}
	binaries := images{{file: "given", platform: "linux/arm64"}, {file: "own", platform: "darwin/arm64"}}
	if b, _ := binaries.runningOn("Linux aarch64"); b.file != "given" {
		t.Errorf("got the binary %q for Linux aarch64, want the one built for linux/arm64", b.file)
	}
	if versionWarnings("v1.0.0, go1.26", "v1.0.0, go1.27") != nil || versionWarnings("v1.0.0", "v1.0.1") == nil ||
		versionWarnings("(devel)", "(devel)") == nil {
		t.Error("versionWarnings must warn unless both raftmark versions are known and equal")
	}
}
