// Package page renders the report of the failover league, which compares the outages of real servers. A row is the
// result for one combination of server, configuration and fault kind. A server runs with its default durability
// settings or with stricter, hardened ones.
//
//	DIR/cells/NAME/ ──┬──► Read ──► League ──► Write ──┬──► DIR/index.html
//	DIR/league.json ──┘                                ├──► DIR/figures/waits.svg and waits.csv
//	                                                   ├──► DIR/league.json (all rows)
//	                                                   └──► DIR/README.md (marked sections only)
//
// # Rules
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
//
// # Publishing
//
// To publish a league, copy its league.json to a directory with a README.md, and write the page there. Start from the
// published data, so that rows that are not measured again are kept:
//
//	mkdir -p results/league && cp docs/peers/league/league.json results/league/
//	raftmark-peers league
//	cp results/league/league.json docs/peers/league/
//	raftmark-peers league --draw -o docs/peers/league
//
// To add a probe, copy its probe.json into docs/peers/league/probes.
//
// # The format of league.json
//
// The file has the keys "schema", "rows" and, optionally, "missing": the reasons why cells or servers were not
// measured, by name. [Row] describes the keys of a row. "tuned" sets the timeout to 1 s or to the server's minimum,
// and "short" with it to 150 ms.
//
// The schema is raftmark.league/1 or raftmark.league/2. Version 2 adds the keys "short", "shipped", "method" and
// "conditions". Both are read. Version 1 is written as long as all rows have method 1.
//
// A row is identified by its server, settings, fault and method. A new measurement replaces the row with the same
// identity, unless it is invalid and the stored row is valid or lost more writes.
//
// A finished cell is in cells/SERVER-SETTINGS-FAULT-m2. Cells without the suffix have method 1. They are read and left
// untouched, but a resumed league measures them again with the current method.
package page
