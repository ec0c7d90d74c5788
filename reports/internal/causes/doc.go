// Package causes renders the latency diagnosis of each arm: a short summary for the top of the report, and a section
// with the details.
package causes
