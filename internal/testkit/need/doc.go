// Package need skips a test if the host lacks a capability. It decides by the errno of its own system calls, so that
// neither a bug in the code under test nor a busy host can cause a skip.
package need
