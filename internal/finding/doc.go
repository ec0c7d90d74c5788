// Package finding is the catalog of findings: the facts that a measurement reports about its own validity.
//
//	code + values ──Message──► sentence           for the console, reports and the validity list
//	stored sentence ──Parse──► code + values      for results that have only the validity list
//
// Codes and the names of values are part of the result format and never change. Messages may be reworded at any time,
// so programs decide by code and severity. docs/reference/findings.md is generated from the catalog.
package finding
