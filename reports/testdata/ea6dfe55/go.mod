// Results that release ea6dfe55 published. This file keeps them out of the downloaded module.
module github.com/raftmark/raftmark/reports/testdata/ea6dfe55

go 1.27.0
