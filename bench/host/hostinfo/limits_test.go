package hostinfo

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/raftmark/raftmark/internal/fakeroot"
)

// In Limits, processors is the CPU quota in cores, and full counts how often the memory limit was reached.
func TestReadCgroupLimits(t *testing.T) {
	const (
		cgroupV2Mount = "30 23 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n"
		cpuStat       = "usage_usec 5\nnr_periods 200\nnr_throttled 30\nthrottled_usec 9\n"
	)

	for name, c := range map[string]struct {
		files fakeroot.Files
		want  Limits
	}{
		"operating system without cgroups": {},
		"cgroup v2, without limits": {fakeroot.Files{
			"proc/self/mountinfo":                 cgroupV2Mount,
			"proc/self/cgroup":                    "0::/user.slice\n",
			"sys/fs/cgroup/user.slice/cpu.max":    "max 100000\n",
			"sys/fs/cgroup/user.slice/memory.max": "max\n",
			"sys/fs/cgroup/user.slice/cpu.stat":   "usage_usec 5\nnr_periods 0\nnr_throttled 0\n",
		}, Limits{}},
		"cgroup v2, in a container": {fakeroot.Files{
			"proc/self/mountinfo":         cgroupV2Mount,
			"proc/self/cgroup":            "0::/\n",
			"sys/fs/cgroup/cpu.max":       "150000 100000\n",
			"sys/fs/cgroup/memory.max":    "1073741824\n",
			"sys/fs/cgroup/cpu.stat":      cpuStat,
			"sys/fs/cgroup/memory.events": "low 0\nhigh 0\nmax 7\noom 0\n",
		}, Limits{processors: 1.5, memory: 1 << 30, quotas: []periods{{200, 30}}, full: 7}},
		"cgroup v2, limit on the parent group": {fakeroot.Files{
			"proc/self/mountinfo":               cgroupV2Mount,
			"proc/self/cgroup":                  "0::/pod/main\n",
			"sys/fs/cgroup/pod/cpu.max":         "200000 100000\n",
			"sys/fs/cgroup/pod/main/cpu.max":    "400000 100000\n",
			"sys/fs/cgroup/pod/cpu.stat":        cpuStat,
			"sys/fs/cgroup/pod/main/memory.max": "4096\n",
		}, Limits{processors: 2, memory: 4096, quotas: []periods{{}, {200, 30}}}},
		"cgroup v1, in a container that sees the host's cgroup paths": {fakeroot.Files{
			"proc/self/mountinfo": "31 30 0:27 /docker/ab /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct\n" +
				"32 30 0:28 /docker/ab /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n",
			"proc/self/cgroup":                            "4:memory:/docker/ab\n3:cpu,cpuacct:/docker/ab\n0::/\n",
			"sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us":  "50000\n",
			"sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
			"sys/fs/cgroup/cpu,cpuacct/cpu.stat":          "nr_periods 10\nnr_throttled 4\nthrottled_time 900\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes":  "536870912\n",
			"sys/fs/cgroup/memory/memory.failcnt":         "3\n",
		}, Limits{processors: .5, memory: 512 << 20, quotas: []periods{{10, 4}}, full: 3}},
		"cgroup v1, without limits": {fakeroot.Files{
			"proc/self/mountinfo": "31 30 0:27 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n" +
				"32 30 0:28 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n",
			"proc/self/cgroup":                           "4:memory:/\n3:cpu:/\n",
			"sys/fs/cgroup/cpu/cpu.cfs_quota_us":         "-1\n",
			"sys/fs/cgroup/cpu/cpu.cfs_period_us":        "100000\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
		}, Limits{}},
	} {
		if got := ReadLimits(c.files.Root(t)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestProcessorNameFromCPUInfo(t *testing.T) {
	const armCoreHeader = "processor\t: 0\nBogoMIPS\t: 243.75\nCPU implementer\t: 0x41\n" +
		"CPU architecture: 8\nCPU variant\t: 0x3\n"
	for text, want := range map[string]string{
		"": "",
		"model name\t: Xeon @ 2.2GHz\n\nmodel name\t: Xeon @ 2.2GHz\n":                  "Xeon @ 2.2GHz",
		armCoreHeader + "CPU part\t: 0xd0c\n\n" + armCoreHeader + "CPU part\t: 0xd0c\n": "Neoverse-N1",
		armCoreHeader + "CPU part\t: 0xd05\n\n" + armCoreHeader + "CPU part\t: 0xd0b\n": "Cortex-A55 + Cortex-A76",
		armCoreHeader + "CPU part\t: 0xfff\n":                                           "arm64 core 0x41:0xfff",
	} {
		if got := processorOf(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestUnusedQuotaOfParentDoesNotDiluteThrottling(t *testing.T) {
	root := fakeroot.Files{
		"proc/self/mountinfo": "30 23 0:26 / /cg rw - cgroup2 cgroup2 rw\n",
		"proc/self/cgroup":    "0::/main\n",
		"cg/cpu.max":          "400000 100000\n",
		"cg/main/cpu.max":     "100000 100000\n",
		"cg/main/cpu.stat":    "nr_periods 50\nnr_throttled 2\n",
	}.Root(t)
	throttled := WatchQuota(root)
	for dir, text := range map[string]string{"cg": "nr_periods 100\n", "cg/main": "nr_periods 150\nnr_throttled 90\n"} {
		if err := os.WriteFile(filepath.Join(root, dir, "cpu.stat"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if first, second := throttled(), throttled(); first != 88 || second != 0 {
		t.Errorf("got %v%% and then %v%%, want 88%% and then 0%%", first, second)
	}
}
