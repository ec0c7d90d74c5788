// Package show forwards to internal/view/show, for package plot.
package show
