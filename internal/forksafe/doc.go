// Package forksafe releases resources promptly in a process that also starts child processes.
//
// From fork to exec, a child holds a copy of every descriptor of its parent, even of those marked close-on-exec. If
// another goroutine closes a descriptor in that interval, the copy keeps a file locked, a port bound, or an executable
// open for writing, so that it cannot be run.
//
// [ReleaseLock] ends a file lock regardless of such copies. [Block] prevents copies of a short-lived descriptor.
package forksafe
