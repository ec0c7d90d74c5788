// Package poll lets a test wait for a condition for which there is no channel, or for enough samples.
package poll
