package server

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/storage"
)

// ConfigError reports an invalid configuration. The node was not started.
type ConfigError struct{ Err error }

// Error joins the validation errors into one line.
func (e ConfigError) Error() string { return strings.ReplaceAll(e.Err.Error(), "\n", "; ") }

// Unwrap returns the validation errors.
func (e ConfigError) Unwrap() error { return e.Err }

// IsConfig reports whether err is a configuration error: an invalid value, or a data directory that is a copy or
// belongs to another node or cluster.
func IsConfig(err error) bool {
	var config ConfigError
	return errors.As(err, &config) || errors.Is(err, storage.ErrWrongCluster) || errors.Is(err, storage.ErrWrongNode) ||
		errors.Is(err, storage.ErrCopied)
}

// copiedAdvice explains the risk of using a copied data directory, and two ways to proceed.
const copiedAdvice = "a copy can vote twice or lack entries, which loses acknowledged writes; " +
	"add a node with a new ID and an empty directory (raftmark ctl members add), " +
	"or, if the directory was moved unchanged and the " +
	"original is never used again, start once with raftmark node --adopt-copied-dir (adopt_copied_folder: true)"

// adviseCopied appends copiedAdvice if err is storage.ErrCopied.
func adviseCopied(err error) error {
	if errors.Is(err, storage.ErrCopied) {
		return fmt.Errorf("%w; %s", err, copiedAdvice)
	}
	return err
}
