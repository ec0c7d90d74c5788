// Results that earlier releases published, without their reports. This file keeps them out of the downloaded module.
module github.com/raftmark/raftmark/reports/testdata/releases

go 1.27.0
