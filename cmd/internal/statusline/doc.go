// Package statusline shows the progress of a long run. On a terminal it rewrites one line, truncated to the terminal's
// width. Otherwise it prints separate lines at increasing intervals.
//
//	line := statusline.New(os.Stderr, false)
//	line.Show("12s  1000/s")     // once per second
//	line.Note("leader killed")   // a line that is not overwritten
//	line.Clear()                 // before any other output
//
// It does not use schollz/progressbar, which lets a long line wrap, moves back if the estimate rises, and has no form
// for output that is not a terminal.
package statusline
