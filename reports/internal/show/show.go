package show

import "github.com/raftmark/raftmark/internal/view/show"

// Arm is [show.Arm].
func Arm(label string) string { return show.Arm(label) }

// Words is [show.Words].
func Words(text string) string { return show.Words(text) }
