// Package view groups the presentation code that reports share with commands and with the league: package show formats
// numbers and builds tables, and package markdown escapes text.
package view
