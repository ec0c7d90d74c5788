package patroni

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen"
)

const (
	connsMax  = 16                    // connections per client to the primary
	lookEvery = 10 * time.Millisecond // polling interval for a standby's promotion
)

// pool returns a pool of up to conns connections to a node, which are opened on demand.
func (c *cluster) pool(n product.Node, conns int32) (*pgxpool.Pool, error) {
	o, err := pgxpool.ParseConfig(fmt.Sprintf(
		"host=%s port=%d user=postgres password=%s dbname=postgres sslmode=disable", n.IP(), n.Ports[0], c.password))
	if err != nil {
		return nil, err
	}
	o.MaxConns = conns
	o.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // skip the ping round trip
	return pgxpool.NewWithConfig(context.Background(), o)
}

// Dial waits until the node is the primary. A standby rejects writes, and forks a process for each connection.
func (c *cluster) Dial(ctx context.Context, n product.Node) (product.Conn, error) {
	if c.isStore(n) { // treat the etcd node as a standby that is never promoted
		<-ctx.Done()
		return nil, context.Cause(ctx)
	}
	pool, err := c.pool(n, connsMax)
	if err != nil {
		return nil, err
	}
	for standby := true; ; {
		err = pool.QueryRow(ctx, "SELECT pg_is_in_recovery()").Scan(&standby)
		if err == nil && !standby {
			return conn{pool}, nil
		}
		if err == nil {
			err = await.Pause(ctx, lookEvery)
		}
		if err != nil {
			pool.Close()
			return nil, err
		}
	}
}

// conn is a client's connection pool for a node that was the primary at dial time.
type conn struct{ pool *pgxpool.Pool }

func (c conn) Close() error {
	c.pool.Close()
	return nil
}

func (c conn) Do(ctx context.Context, op *loadgen.Op) error {
	one, err := c.pool.Acquire(ctx)
	if err != nil {
		if ctx.Err() != nil {
			return product.Refused(err) // all connections were busy
		}
		return product.Gone(err, false)
	}
	defer one.Release()
	if op.Kind.Writes() {
		_, err = one.Exec(ctx, `INSERT INTO raftmark VALUES ($1, $2)
			ON CONFLICT (key) DO UPDATE SET value = excluded.value`, string(op.Key), op.Value)
	} else {
		var standby bool
		err = one.QueryRow(ctx, "SELECT (SELECT value FROM raftmark WHERE key = $1), pg_is_in_recovery()",
			string(op.Key)).Scan(&op.Value, &standby)
		if err == nil && standby {
			return product.Gone(errors.New("the node is a standby"), false)
		}
	}
	if err == nil || ctx.Err() != nil {
		return err
	}
	return classify(err)
}

// classify maps the error of an autocommit statement to its outcome.
func classify(err error) error {
	var said *pgconn.PgError
	switch {
	case !errors.As(err, &said):
		return product.Gone(err, !pgconn.SafeToRetry(err))
	case said.Code == "25006": // read_only_sql_transaction: a standby
		return product.Gone(err, false)
	case said.SeverityUnlocalized == "ERROR": // the statement was rolled back
		return product.Refused(err)
	default: // connection closed, possibly while a commit was waiting for the standby
		return product.Gone(err, true)
	}
}
