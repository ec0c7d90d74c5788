package hostinfo

import (
	"testing"

	"github.com/raftmark/raftmark/internal/fakeroot"
)

func TestSMTAndGovernorsOfAllowedCPUs(t *testing.T) {
	const dir = "sys/devices/system/cpu/"
	for _, c := range []struct{ allowed, active, smt, governor string }{
		{"01", "0\n", "off", "powersave"},
		{"06", "1\n", "on", "performance"},
		{"ffffffff,ffffffff", "1\n", "on", "performance, powersave"},
		{"80", "", "", ""},
	} {
		root := fakeroot.Files{
			"proc/self/status":                    "Name:\traftmark\nCpus_allowed:\t" + c.allowed + "\n",
			dir + "smt/active":                    c.active,
			dir + "cpu0/cpufreq/scaling_governor": "powersave\n",
			dir + "cpu1/cpufreq/scaling_governor": "performance\n",
			dir + "cpu2/cpufreq/scaling_governor": "performance\n",
		}.Root(t)
		if smt(root) != c.smt || governor(root) != c.governor {
			t.Errorf("%+v: got SMT %q and the governor %q", c, smt(root), governor(root))
		}
	}
}
