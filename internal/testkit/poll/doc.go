// Package poll lets a test wait for a condition for which there is no channel.
package poll
