// Package view groups the presentation code that is shared by reports, commands and the cross-system comparison.
// Package format formats numbers and builds cells, package table renders tables, package chart draws charts, and
// package markdown escapes text. None of them imports reports.
package view
