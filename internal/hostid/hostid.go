package hostid

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
)

// Get identifies the running kernel until its next boot, or returns "" if it cannot. Containers and network
// namespaces on one host have the same identity, because they share its processors.
//
// Note: /etc/machine-id is unsuitable: clones of an image share it, and containers on one host do not.
func Get() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil || len(id) == 0 {
		return ""
	}
	sum := sha256.Sum256(id)
	return hex.EncodeToString(sum[:8])
}
