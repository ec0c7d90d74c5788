// Package need skips a test if it is too slow for the quick tier, or if the host lacks a capability. It makes its own
// system calls and inspects their errno, so that neither a bug in the code under test nor a busy host can cause a skip.
// [Cluster] makes a test wait until the host has capacity for it.
package need
