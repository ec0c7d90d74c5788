package bench

import (
	"github.com/raftmark/raftmark/bench/host/netlab"
)

// EnterLab re-executes this program in the network lab: Linux namespaces in which [Run] can create the emulated
// networks of [scenario.PlacementNetns]. The child gets the same arguments and standard streams. In the parent,
// EnterLab returns the child's exit code. In the child, entered is false, and err reports any missing prerequisite:
//
//	if entered, code, err := bench.EnterLab(); entered || err != nil {
//		...
//		os.Exit(code)
//	}
func EnterLab() (entered bool, code int, err error) {
	if netlab.Inside() {
		return false, 0, netlab.Ready()
	}
	code, err = netlab.Enter()
	return err == nil, code, err
}
