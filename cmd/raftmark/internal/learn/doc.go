// Package learn contains interactive Raft lessons, which run the real Raft core in [simworld].
//
//	"scene=figure-8&do=12.crash.1" ──► Answer ──► simulation ──► one frame per step ──JSON──► web/learn.js
//
// A lesson consists of scenes. A scene is an initial state and a story: a scripted sequence of explanations and
// actions, each triggered by a condition. The frames are a pure function of the scene and the user's actions, so the
// page can step backward and share its state as a URL. The server and the WebAssembly build (directory wasm) both call
// [Answer].
//
// The story ends at the user's first action, because its explanations may no longer be true.
//
// # The model
//
//  1. In one step, messages that are due arrive, writes that are due become durable, and each clock ticks once.
//  2. A message and a disk flush take one step, unless the scene or an action slows them down.
//  3. A flush persists all writes that were pending when it started (group commit).
//  4. The simulation stops at the first violation, because the core's behavior is undefined after it.
//
// The core has no unsafe mode. A scene that demonstrates an unsafe protocol variant starts from the disk contents that
// the variant would produce.
package learn
