// Package readable formats results for display.
//
//	func (q Quantiles) String() string { return readable.Text(q) }   // {"n":900,"p50":1040,"p99":null}
//
// Optional numbers in a result are pointers, which package fmt prints as addresses. Each struct with such a field
// therefore has a String method that calls [Text].
package readable
