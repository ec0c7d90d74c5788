// Results are no part of the module: whoever downloads it does not need them.
module github.com/raftmark/raftmark/docs/results

go 1.27.0
