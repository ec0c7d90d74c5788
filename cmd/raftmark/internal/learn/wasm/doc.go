//go:build js && wasm

// Command wasm runs the lessons of package learn in a browser. It defines the JavaScript function lessonAnswer, which
// replaces the server of raftmark learn. make site builds it.
package main
