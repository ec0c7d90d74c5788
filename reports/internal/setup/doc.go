// Package setup decides whether two measurements are comparable. Comparisons and trends both ask [Differences].
//
//	result, arm ──► Setup ──► Differences ──► Condition: compare refuses, and no trend connects the two
//	                  │                       UnderTest: compare names it, and each value has its own line
//	                  └──► a site's digest    Amount:    compare names it, and the line continues
//
// A version never prevents a comparison, because it is the usual subject of one.
package setup
