// Package fakeroot builds a directory that tests use in place of the root directory, with files such as those in /proc.
package fakeroot
