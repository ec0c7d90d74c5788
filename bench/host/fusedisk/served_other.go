//go:build !linux

package fusedisk

import "errors"

// served is a stub, because disks require Linux.
type served struct{}

func (served) do(command) (answer, error) {
	return answer{}, unavailableError{errors.New("not Linux")}
}
func (served) close() error { return nil }

func clean(string) (bool, error) { return false, nil }
