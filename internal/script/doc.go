// Package script writes shell scripts that a test can run while parallel tests start other processes.
package script
