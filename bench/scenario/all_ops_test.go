package scenario

import (
	"strings"
	"testing"
)

func TestAllOpsNeedsALoadThroughTheClientPort(t *testing.T) {
	for text, allowed := range map[string]bool{
		"":                              true,
		"capacity: {}":                  true,
		"saturation: {}":                true,
		"placement: inproc\nclosed: {}": false,
		"exchange: {}":                  false,
	} {
		_, err := Parse("test", []byte("all_ops: true\n"+text))
		if (err == nil) != allowed || (err != nil && !strings.Contains(err.Error(), "all_ops is true: must be left out")) {
			t.Errorf("%q: got %v, want allowed = %t", text, err, allowed)
		}
	}
}
