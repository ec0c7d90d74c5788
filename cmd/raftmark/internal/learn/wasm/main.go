//go:build js && wasm

package main

import (
	"syscall/js"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/learn"
)

func main() {
	js.Global().Set("lessonAnswer", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return string(learn.Answer(args[0].String()))
	}))
	select {}
}
