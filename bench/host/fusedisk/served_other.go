//go:build !linux

package fusedisk

import "fmt"

// served is a stub, because disks require Linux.
type served struct{}

func (served) do(command) (answer, error) {
	return answer{}, fmt.Errorf("%w: not Linux", ErrUnavailable)
}
func (served) close() error { return nil }

func clean(string) (bool, error) { return false, nil }
