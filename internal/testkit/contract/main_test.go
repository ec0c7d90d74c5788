package contract

import (
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/need"
)

func TestMain(m *testing.M) {
	need.TempOnDisk()
	m.Run()
}
