// Package site publishes results as a static site.
//
//	SITE/index.html, README.md         recent thresholds, lasting changes, and cards and a table of the newest results
//	SITE/results.html                  the table of all results, if the index omits some
//	SITE/NAME/                         the files of a result, and its regenerated report
//	SITE/NAME/report/digest.jsonl      its card, its row, its points in the trends and its checksums
//	SITE/trends/index.html             metrics over results, with their limits and lasting changes
//	SITE/compare/BASE..NEW/index.html  the comparisons of Options.Compare
//	SITE/SHA256SUMS                    checksums of these files, in the format of sha256sum(1)
//
// Example:
//
//	s, err := site.Publish(ctx, "site", []string{"results/20260102T150405Z-standard"}, site.Options{})
//
// Publish opens and renders only the stale results: those that it was given, and those whose digest is missing or no
// longer matches the options or the names and sizes of the files. It builds the index, the trends and the checksums
// from the digests.
//
//	find the copies ──► stage: copy, clean and render the stale results, prune, comparisons, trends, index ──► commit
//
// Guarantees:
//
//  1. The same results and options produce the same pages and data, regardless of the order and number of Publish
//     calls. Publishing again adds results, and keeps the existing measurements and the title. A different result with
//     the same name is rejected.
//  2. A call that fails or is canceled changes nothing. All writes go to a stage that has only the changed directories,
//     and the commit renames those into place. After SIGKILL, the next call completes the site, and nothing is lost.
//  3. Only the files listed in a result's SHA256SUMS are copied.
//  4. All links are relative and no external resources are loaded, so the site works under any URL path and offline.
//  5. A trend connects only results of one scenario that package setup finds comparable. Its values and bounds are
//     those of the results' tables. An arm that is not ok, or has too few samples, leaves a gap. Only exact values that
//     no busy host has moved can mark a lasting change.
//  6. Only files that Publish wrote and marked are replaced or deleted. A site with any other result, a corrupt copy or
//     the user's index.html is rejected. The user's README.md, SHA256SUMS or trends page is kept, with a warning.
//  7. Concurrent calls for one directory run one after the other.
//  8. No file has the output of another program; see result.Redact. No file names a host, a login or a home directory,
//     unless Options.KeepNames is set. The pages are rendered from the cleaned copies.
//  9. Options.KeepRaw changes no value in a table of results.
package site
