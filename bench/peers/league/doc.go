// Package league opens the stored results of the failover league, which releases up to 0.6.0 measured.
//
//	l, err := league.Read("results/league")
//	fmt.Print(l.Text())
//
// A league's directory has these files, which this package never changes:
//
//	league.json    all rows: one for each server, configuration and kind of fault
//	index.html     the page that the release rendered from them
//	cells/NAME/    the result behind a row, which raftmark report opens
//	probes/        the JSON output of raftmark probe, if the league measured any
//
// The schema of league.json is raftmark.league/1 or raftmark.league/2. Version 2 adds the keys "short", "shipped",
// "method" and "conditions".
package league
