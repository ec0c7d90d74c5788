// Package witness presents the operations that prove a safety violation: as lines of text, and as the interactive page
// of Porcupine. It does not check them; package bench/check does.
package witness
