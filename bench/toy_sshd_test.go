package bench

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
)

// systemPath is a shell prefix that adds the sbin directories to PATH.
const systemPath = "PATH=$PATH:/usr/sbin:/sbin; "

// isolatedScriptCommand returns a command that runs a testdata script with args in a new network namespace. The
// argument programs lists the programs that the script needs, separated by spaces. If one is missing, the test is
// skipped.
func isolatedScriptCommand(t *testing.T, programs, script string, args ...string) []string {
	t.Helper()
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		t.Skip("simulated hosts need Linux and root")
	}

	missingPrograms, err := exec.Command("sh", "-c", systemPath+
		`for p in ip unshare `+programs+`; do command -v $p >/dev/null || echo $p; done`).Output()
	if err != nil {
		t.Fatal(err)
	}
	if len(missingPrograms) > 0 {
		t.Skipf("simulated hosts need these missing programs: %s", strings.Fields(string(missingPrograms)))
	}

	argv := []string{"unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"}
	const probeScript = `mount -t tmpfs tmpfs /run && ip netns add h1 && ip link add h1 type veth peer name eth0 netns h1`
	if out, err := exec.Command(argv[0], append(argv[1:], "sh", "-c",
		systemPath+probeScript)...).CombinedOutput(); err != nil {
		t.Skipf("simulated hosts need permission to create namespaces and veth links: %s", out)
	}
	return append(append(argv, "sh", "-euc", systemPath+`. testdata/`+script, "sh"), args...)
}

// TestExperimentOverSSH runs the binary as a user would: over SSH, on three hosts with separate addresses.
func TestExperimentOverSSH(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	resultDir := filepath.Join(dir, "result")
	file := filepath.Join(dir, "ssh.yaml")
	if err := os.WriteFile(file, []byte(`name: ssh
load: {rate: 500/s, key_dist: sequential, read_share: 0.1}
faults: [{kind: leader-kill}, {kind: noop}]
trial: {settle: 300ms, watch: 500ms, recovered_p99: 1s}
`), 0o600); err != nil {
		t.Fatal(err)
	}

	command := append(isolatedScriptCommand(t, "ssh ssh-keygen sshd", "hosts.sh", dir), executable(t), "bench", file,
		"--hosts", "h1,h2,h3", "--ssh", "ssh -F "+dir+"/ssh_config",
		"-L", "transport=quic", "-w", "500ms", "-d", "1s", "--trials", "1", "-o", resultDir)
	out, err := exec.Command(command[0], command[1:]...).CombinedOutput()
	var exitErr *exec.ExitError
	if err != nil && (!errors.As(err, &exitErr) || exitErr.ExitCode() != int(exit.Invalid)) { // the host may be busy
		log, _ := os.ReadFile(filepath.Join(dir, "sshd.log")) // the log may not exist yet
		t.Fatalf("got %v\n%s\n%s", err, out, log)
	}

	r, err := result.Open(resultDir)
	if err != nil {
		t.Fatal(err)
	}

	checkManifestHosts(t, r)
	if h := r.Manifest.Hosts[1]; h.Name != "h2" || h.Network.MTU != 1500 {
		t.Errorf("got second host %+v, want the name h2 and an MTU of 1500", h)
	}
	if arm := r.Summary.Arms[0]; arm.Safety.Lost != 0 || arm.Safety.Acked < 200 {
		t.Errorf("got %+v, want at least 200 writes and none lost", arm.Safety)
	}
	if trial, _ := trialOf(t, r, faultkind.LeaderKill); trial.CommitUs < trial.InjectUs {
		t.Errorf("got %+v, want a new leader", trial)
	}

	cachedFiles, err := filepath.Glob(dir + "/cache/raftmark/*")
	if err != nil || len(cachedFiles) != 1 || !strings.HasPrefix(filepath.Base(cachedFiles[0]), "raftmark-") {
		t.Errorf("got cached files %q and error %v, want only the raftmark binary", cachedFiles, err)
	}
}
