package patroni

import (
	"errors"
	"io"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/raftmark/raftmark/bench/system/product"
)

// The records are Patroni 3.0.2's.
func TestStandbysFollowOnceOneIsSynchronous(t *testing.T) {
	for record, want := range map[string]bool{
		`{"leader":"n2","sync_standby":"n3"}`: true,
		`{"leader":"n2","sync_standby":null}`: false,
		``:                                    false,
	} {
		if got, err := hasStandby([]byte(record)); got != want || err != nil {
			t.Errorf("%s: got %v, %v, want %v", record, got, err, want)
		}
	}
}

// The errors are PostgreSQL 15's.
func TestOnlyWhatWasRolledBackIsMadeAgain(t *testing.T) {
	for _, c := range []struct {
		err           error
		refused, gone bool
	}{
		{&pgconn.PgError{SeverityUnlocalized: "ERROR", Code: "25006",
			Message: "cannot execute INSERT in a read-only transaction"}, true, true},
		{&pgconn.PgError{SeverityUnlocalized: "ERROR", Code: "42P01",
			Message: `relation "raftmark" does not exist`}, true, false},
		{&pgconn.PgError{SeverityUnlocalized: "FATAL", Code: "57P01",
			Message: "terminating connection due to administrator command"}, false, true},
		{io.ErrUnexpectedEOF, false, true},
	} {
		got := classify(c.err)
		if product.IsRefused(got) != c.refused || product.IsGone(got) != c.gone || !errors.Is(got, c.err) {
			t.Errorf("%v: got refused %v, gone %v, want %v, %v",
				c.err, product.IsRefused(got), product.IsGone(got), c.refused, c.gone)
		}
	}
}
