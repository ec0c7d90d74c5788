// Package finding is the catalog of findings: the errors, warnings and notes that a benchmark reports about the
// validity of its results.
//
//	code + values ──Message──► sentence           for the console and reports
//	stored sentence ──Parse──► code + values      for older results that store only sentences
//	values ──Publishable──► values                without the output of other programs, for sites
//
// Codes and the names of values are part of the result format and never change. Messages may be reworded at any time,
// so programs must match on the code and severity instead. docs/reference/findings.md is generated from the catalog.
package finding
