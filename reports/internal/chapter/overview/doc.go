// Package overview renders the summary page of "raftmark bench overview". That command runs several experiments, called
// parts. The page answers three questions with findings and charts from the parts' reports.
package overview
