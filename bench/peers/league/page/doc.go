// Package page makes the page of a league from what was measured, and from what the servers' descriptions say of them.
//
//	DIR/cells/NAME/summary.json trials.csv ... ──► Read ──► League ──► Write ──► DIR/index.html
//	                         and DIR/league.json ───┘                       ├──► DIR/figures/waits.svg .csv
//	                                                                        ├──► DIR/league.json     the rows, small
//	                                                                        └──► DIR/README.md       its marked parts
//
// To publish a league is to copy its league.json to a folder with a README.md, and to write the page there.
//
// What holds:
//
//  1. The page is a pure function of the folder and of the products (L8).
//  2. A row in which the load generator was late by more than 5 ms, or a hundredth of the median wait, does not hold: it
//     is hollow in the figure, and no sentence is made from it. When none holds the page is stamped (L9).
//  3. Losses do not keep a row from holding: how long clients wait, and what is gone then, stand side by side.
//  4. A trial that did not end counts as longer than all that did.
//  5. The headline compares equal failure-detection timeouts. The first screen names the changed durability settings.
package page
