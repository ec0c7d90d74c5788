// Package page renders the report of the failover league, which compares the outages of real servers. A row is the
// result for one combination of server, configuration and fault kind. A server runs with its default durability
// settings or with stricter, hardened ones.
//
//	DIR/cells/NAME/ ──┬──► Read ──► League ──► Write ──┬──► DIR/index.html
//	DIR/league.json ──┘                                ├──► DIR/figures/waits.svg and waits.csv
//	                                                   ├──► DIR/league.json (all rows)
//	                                                   └──► DIR/README.md (marked sections only)
//
// To publish a league, copy its league.json to a directory with a README.md, and write the page there.
//
//  1. The page depends only on the directory and the server descriptions.
//  2. A row is invalid if the load generator was late by more than 5 ms or 1% of the median outage. It is drawn with
//     hollow markers and left out of comparisons. If no row is valid, the page is labeled INVALID.
//  3. Lost writes do not invalidate a row. They are reported next to its outages.
//  4. A trial without a failover is censored: it ranks as longer than all others, and makes its row a lower bound.
//  5. The headline compares servers at equal failure-detection timeouts, using the test in internal/stats. The top of
//     the page lists the hardened durability settings, and the writes lost with the default ones.
//  6. No ranking mixes methodology versions. Rows from older versions get their own chart and table, and are marked at
//     the top of the page. The headline comes from the version that has the most rows with equal timeouts.
package page
