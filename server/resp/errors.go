package resp

import (
	"errors"
	"fmt"
)

// ErrClosed is returned by Serve after Shutdown or Close.
var ErrClosed = errors.New("resp server closed")

// tooLargeError reports an oversized request that was read and discarded. The connection remains usable.
type tooLargeError struct{ text string }

// Error implements error.
func (e tooLargeError) Error() string { return "request too large: " + e.text }

func tooLargeErrorf(format string, args ...any) error {
	return tooLargeError{text: fmt.Sprintf(format, args...)}
}

// protocolError reports malformed input. Its text is the last reply before the connection closes.
type protocolError struct{ text string }

// Error implements error.
func (e protocolError) Error() string { return "Protocol error: " + e.text }

func protocolErrorf(format string, args ...any) error {
	return protocolError{text: fmt.Sprintf(format, args...)}
}

// notAdmitted is the error for a request that timed out waiting for the shared budget. The timeout is appended to it.
const notAdmitted = "TRYAGAIN too many requests in flight: this one was not admitted within "

// notExecuted is the suffix of an error that rejects one request. It does not cover later requests of a pipeline.
const notExecuted = "; this attempt was not executed"

// noReplyMemory is the error for a read whose reply could not be built for lack of memory.
const noReplyMemory = "TRYAGAIN no memory for the reply: too many replies are unread" + notExecuted
