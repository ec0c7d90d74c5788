package resp

import (
	"errors"

	"github.com/raftmark/raftmark/loadgen"
)

// Errors of unsuccessful operations, in addition to those of package leader. An error reply is a [ReplyError].
var (
	ErrBroken   = errors.New("connection broken while the answer was awaited")
	ErrProtocol = errors.New("reply is not of the Redis protocol")
	errNoAnswer = errors.New("the server ended the connection instead of answering: another port, or one that wants TLS")
)

// ReplyError is an error reply of the server, without its leading '-'.
type ReplyError string

// Error implements error.
func (e ReplyError) Error() string { return string(e) }

// Is reports whether target is [loadgen.ErrRefused].
func (e ReplyError) Is(target error) bool { return target == loadgen.ErrRefused }
