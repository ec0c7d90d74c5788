// Package site publishes results as a static site.
//
//	SITE/index.html, README.md         cards and a table of the newest overviews and results
//	SITE/results.html                  the table of all results, if the index omits some
//	SITE/NAME/                         the files of a result, and its regenerated report
//	SITE/NAME/report/digest.jsonl      its card, its row, its points in the trends and its checksums
//	SITE/trends/index.html             metrics over results
//	SITE/compare/BASE..NEW/index.html  the comparisons of Options.Compare
//	SITE/SHA256SUMS                    checksums of these files, in the format of sha256sum(1)
//
// Example:
//
//	s, err := site.Publish("site", []string{"results/20260102T150405Z-standard"}, site.Options{})
//
// Publish opens and renders only the stale results: those that it was given, and those whose digest is missing or no
// longer matches the options or the names and sizes of the files. It builds the index, the trends and the checksums
// from the digests.
//
//	scan the digests ──► copy ──► render the stale results ──► prune ──► comparisons, trends, index ──► checksums
//
// Guarantees:
//
//  1. The same results and options produce the same pages and data, regardless of the order and number of Publish
//     calls. Only a digest, and so its checksum, also records whether its result is a copy. Publishing again adds
//     results, and keeps the existing measurements and the title. A different result with the same name is rejected.
//  2. An unreadable result is rejected before anything is written. A result that becomes corrupt later is marked in the
//     index, without numbers, once it is stale. Check reports it at once, and until it is repaired.
//  3. Only the files listed in a result's SHA256SUMS are copied.
//  4. All links are relative and no external resources are loaded, so the site works under any URL path and offline.
//  5. A trend connects only results with the same scenario, host, storage, durability and configuration. Its
//     values are those of the results' tables. An arm that is not ok, or has too few samples, leaves a gap.
//  6. Only files that raftmark wrote are replaced or deleted. The user's README.md, SHA256SUMS or trends page is kept,
//     with a warning. A directory with the user's index.html is rejected.
//  7. Concurrent calls for one directory run one after the other. An interrupted call loses nothing, and the next call
//     cleans up after it.
//  8. No file names a host, a login or a home directory, unless Options.KeepNames is set. Only the site's copies get
//     the stand-ins, and the pages are rendered from those copies.
//  9. Options.KeepRaw deletes only from the site's copies, and changes no value in a table of results.
package site
