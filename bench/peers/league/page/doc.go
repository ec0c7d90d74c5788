// Package page renders the report of the failover league, which compares the outages of real servers. A row is the
// result for one combination of server, configuration and fault kind. Shipped settings are a server's out-of-the-box
// durability settings, and hardened settings are the league's stricter ones. A method is a version of the measurement
// procedure.
//
//	DIR/cells/NAME/summary.json trials.csv ... ──► Read ──► League ──► Write ──► DIR/index.html
//	                         and DIR/league.json ───┘                       ├──► DIR/figures/waits.svg .csv
//	                                                                        ├──► DIR/league.json     all rows
//	                                                                        └──► DIR/README.md       its marked parts
//
// To publish a league, copy its league.json to a directory with a README.md, and write the page there.
//
//  1. The page depends only on the directory and the server descriptions.
//  2. A row is invalid if the load generator was late by more than 5 ms or 1% of the median outage. It is drawn with
//     hollow markers and left out of comparisons. If no row is valid, the page is labeled INVALID.
//  3. Lost writes do not invalidate a row. They are reported next to its outages.
//  4. A trial without a failover is censored: it ranks as longer than all others, and makes its row a lower bound.
//  5. The headline compares servers at equal failure-detection timeouts, using the test in internal/stats. The top of
//     the page lists the hardened durability settings, and the writes lost with shipped settings.
//  6. No ranking mixes methods. The rows of earlier methods are kept, in their own chart and table, and are marked at
//     the top of the page. The headline comes from the method that has the most rows with equal timeouts.
package page
