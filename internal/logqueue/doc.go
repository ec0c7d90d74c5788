// Package logqueue makes a logger asynchronous, so that a hung disk or a full pipe cannot block the code that logs.
//
// The queue is bounded. If it is full, the oldest record is dropped and counted, which keeps the last lines before a
// fatal exit. A goroutine runs only while records are queued, so a queue needs no Close.
package logqueue
