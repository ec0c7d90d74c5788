package study

import (
	"strings"
	"testing"
)

func TestImpossibleCellIsRefusedBeforeTheFirst(t *testing.T) {
	plan := portablePlan()
	plan.Cells[len(plan.Cells)-1].Stacks = []string{"quic", "tls/qubic"}
	err := Run(t.Context(), Options{
		Dir:  t.TempDir(),
		Plan: plan,
		Begin: func(c Cell, _, _ int) {
			t.Fatalf("cell %s was started", c.Name())
		},
	})
	if err == nil || !strings.Contains(err.Error(), `congestion: "qubic", want one that this kernel has: `) {
		t.Errorf("got %v, want the congestion control refused", err)
	}
}
