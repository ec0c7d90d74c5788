package server

import (
	"net/http"
	"testing"
)

func TestElectionDrawMustBeAQuantile(t *testing.T) {
	n := startSingle(t, nil)
	for body, want := range map[string]int{
		`{"quantile": 0}`:    http.StatusOK,
		`{"quantile": 0.99}`: http.StatusOK,
		`{"quantile": 1}`:    http.StatusBadRequest,
		`{"quantile": -0.1}`: http.StatusBadRequest,
		`{"timeout": "1ms"}`: http.StatusBadRequest,
	} {
		if got, text := adminCall(t, n, http.MethodPost, "/election/draw", body); got != want {
			t.Errorf("%s: got the status %d and %q, want %d", body, got, text, want)
		}
	}
}
