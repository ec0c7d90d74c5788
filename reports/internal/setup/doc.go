// Package setup decides whether two measurements are comparable. Comparisons and trends both ask [Differences].
//
//	result, arm ──► Setup ──► Differences ──► Condition: compare refuses, and no trend connects the two
//	                  │                       UnderTest: compare names it, and each value has its own line
//	                  └──► a site's digest    Amount:    compare names it, and the line continues
//
// Versions are not part of a Setup, because they are the subject of comparisons and trends.
package setup
