package clients

import (
	"context"
	"errors"
	"net/url"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/raftmark/raftmark/bench/system/clientprocess"
	"github.com/raftmark/raftmark/bench/system/driver"
)

// postgresConns limits the transactions that can share a commit. By default, PostgreSQL accepts 100 connections.
const postgresConns = 64

const (
	upsert = `INSERT INTO raftmark VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value`
	swap   = `UPDATE raftmark SET value = $3 WHERE key = $1 AND value = $2`
	lookUp = `SELECT value FROM raftmark WHERE key = $1`

	// A standby counts as streaming once it is less than 1 MiB behind.
	queryRole = `SELECT CASE
		WHEN NOT pg_is_in_recovery() THEN 'primary'
		WHEN EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming' AND latest_end_lsn - flushed_lsn < 1048576)
			THEN 'streaming'
		ELSE 'recovering' END`
)

// Postgres stores each key in a row of the table raftmark, with one statement per transaction. It also handles the
// message role.
type Postgres struct {
	Login
	Database string

	control *pgxpool.Pool // for queries of the role, which must not wait behind the load
	link    *link[*primary]
	err     error // from Init
}

// primary is a pool of connections to a server that has been found to be the primary. A server becomes a standby only
// with a restart, which breaks the pool.
type primary struct {
	breaker
	pool  *pgxpool.Pool
	slots slots
}

func (p *primary) close() { go p.pool.Close() }

// Init implements [clientprocess.Client].
func (p *Postgres) Init(ctx context.Context, m driver.Message) {
	config, err := p.config(m.Address)
	if err == nil {
		p.control, err = pgxpool.NewWithConfig(ctx, config)
	}
	p.err = err
	p.link = newLink(ctx, p.dial)
}

func (p *Postgres) config(address string) (*pgxpool.Config, error) {
	target := url.URL{Scheme: "postgres", User: url.User(p.User), Host: address, Path: "/" + p.Database}
	config, err := pgxpool.ParseConfig(target.String())
	if err != nil {
		return nil, err
	}

	config.ConnConfig.Password = p.Password // replaces PGPASSWORD and ~/.pgpass
	config.ConnConfig.ConnectTimeout = dialTimeout
	config.MaxConns = 1
	config.ShouldPing = func(context.Context, pgxpool.ShouldPingParams) bool { return false } // it costs a round trip
	return config, nil
}

// dial fails at a standby, which would reject and log each write, and answer reads with stale values.
func (p *Postgres) dial(ctx context.Context) (*primary, error) {
	var isStandby bool
	if err := p.control.QueryRow(ctx, "SELECT pg_is_in_recovery()").Scan(&isStandby); err != nil {
		return nil, err
	}
	if isStandby {
		return nil, errStandby
	}

	config := p.control.Config()
	config.MaxConns = postgresConns
	config.AfterConnect = rejectStandby
	pool, err := pgxpool.NewWithConfig(context.WithoutCancel(ctx), config)
	return &primary{breaker: newBreaker(), pool: pool, slots: make(slots, postgresConns)}, err
}

var errStandby = errors.New("the server is a standby")

// rejectStandby covers a primary that has restarted as a standby while its pool had no connection.
func rejectStandby(_ context.Context, conn *pgx.Conn) error {
	if conn.PgConn().ParameterStatus("in_hot_standby") == "on" {
		return errStandby
	}
	return nil
}

// Handle implements [clientprocess.Client].
func (p *Postgres) Handle(ctx context.Context, m driver.Message) (*string, error) {
	if p.err != nil {
		return nil, unavailable(p.err)
	}
	if m.Type == "role" {
		role := new(string)
		return role, p.control.QueryRow(ctx, queryRole).Scan(role)
	}

	to, err := p.link.get()
	if err != nil {
		return nil, err
	}
	if err := to.slots.take(); err != nil {
		return nil, err
	}
	defer to.slots.release()

	conn, err := to.pool.Acquire(ctx)
	if err != nil {
		to.markBroken()
		return nil, unavailable(err)
	}
	defer conn.Release()

	value, err := execute(ctx, conn, m)
	if conn.Conn().IsClosed() {
		to.markBroken() // each of its other connections would leave a write unknown
	}
	return value, classifyPostgres(err)
}

func execute(ctx context.Context, conn *pgxpool.Conn, m driver.Message) (*string, error) {
	switch m.Type {
	case "write":
		_, err := conn.Exec(ctx, upsert, m.Key, []byte(*m.Value))
		return nil, err
	case "read":
		var value []byte
		err := conn.QueryRow(ctx, lookUp, m.Key).Scan(&value)
		return new(string(value)), err
	case "cas":
		tag, err := conn.Exec(ctx, swap, m.Key, []byte(*m.From), []byte(*m.To))
		if err == nil && tag.RowsAffected() == 0 {
			err = errDiffers
		}
		return nil, err
	}
	return nil, clientprocess.Unsupported(m)
}

// classifyPostgres marks the definite errors of a statement. An ERROR has rolled it back. A FATAL may have interrupted
// a commit that was waiting for the standby.
func classifyPostgres(err error) error {
	reported, isReported := errors.AsType[*pgconn.PgError](err)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return errMissing
	case isReported && reported.SeverityUnlocalized == "ERROR", pgconn.SafeToRetry(err):
		return unavailable(err)
	}
	return err
}
