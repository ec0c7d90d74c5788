package main

import (
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

func TestMain(m *testing.M) {
	need.TempOnDisk()
	m.Run()
}
