// The study that release dd7037bf published. This file keeps them out of the downloaded module.
module github.com/raftmark/raftmark/reports/testdata/dd7037bf

go 1.27.0
