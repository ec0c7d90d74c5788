package machine

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
)

// Identity identifies the running kernel, until its next boot; "" if that is not possible. Containers and network
// namespaces on one machine have the same identity, as they share its processors.
//
// Note: /etc/machine-id would not do: clones of an image share it, and containers do not.
func Identity() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || len(id) == 0 {
		return ""
	}
	sum := sha256.Sum256(id)
	return hex.EncodeToString(sum[:8])
}
