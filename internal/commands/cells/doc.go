// Package cells measures a series of scenarios into one directory, and can resume after an interruption.
//
//	Folder ──Lock──────► one study or league at a time
//	       ──Finished──► does the cell have a result of the same scenario that noise did not invalidate?
//	       ──Measure───► DIR/unfinished ──bench.Run──► DIR/cells/NAME/ summary.json manifest.json scenario.yaml …
package cells
