// Package reports turns a result directory into a report: an HTML page, a Markdown version, and chart files.
//
//	result.Open ──► model ──► chapter/KIND ──► layout ──► report/index.html, report.md
//	                  └─────► answer ────────────┘   └──► report/figures/*.svg *.png *.csv
//
// A chapter is the report content for one kind of experiment: its main finding, tables and charts. Each chapter is a
// package below internal/chapter. To support a new kind, add such a package and a case in chapters.go. All chapters
// share these packages below internal:
//
//	layout    the common layout: summary, setup, charts, sections and validity
//	answer    the title and the table of a comparison
//	model     access to a result's settings and operations, by arm
//	steady    steady-state latency and throughput
//	faults    fault trials
//	stages    the latency breakdown
//
// Package plot draws the charts, and explains how to add one. Package page writes the HTML and the Markdown.
//
// Guarantees:
//
//  1. The report is a pure function of the directory. Rendering it again gives the same bytes.
//  2. The report of an unsafe, interrupted or failed measurement starts with an UNSAFE or INVALID label (the stamp) and
//     states no finding. Validity is derived from the summary's typed findings and safety checks.
//  3. Overload is a legitimate outcome. The latencies of an overloaded arm (one configuration of the experiment) are
//     shown as lower bounds, and the other arms stay valid.
//  4. All comparisons between arms use the same statistical test, with one observation per run or trial.
//  5. Titles, first screens and summaries only format the result's table (see [result.Table]), so a ratio is the
//     quotient of the values next to it. Details may show pooled percentiles or single runs, if their captions say so.
//  6. An unusable directory (see package result) gives an error and no report. A new report replaces all files of the
//     previous report.
//
// The package imports no code from the system under test.
package reports
