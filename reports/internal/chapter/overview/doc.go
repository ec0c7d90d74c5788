// Package overview renders the summary page of "raftmark bench overview". That command runs several experiments, called
// parts. The page is a list of questions, each answered by the table and the charts of one or two parts, below a table
// of their main values. All values and ratios come from the tables of the parts, and all comparisons are worded by
// package answer.
package overview
