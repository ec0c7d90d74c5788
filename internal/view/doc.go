// Package view groups the presentation code that is shared by reports, commands and the cross-system comparison.
// Package show formats numbers and builds tables, and package markdown escapes text.
package view
