package clients

import (
	"context"
	"errors"
	"io"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/raftmark/raftmark/bench/system/clientprocess"
	"github.com/raftmark/raftmark/bench/system/driver"
)

func TestOnlyRejectedOrUnsentRequestsAreDefinite(t *testing.T) {
	for _, c := range []struct {
		err  error
		want int
	}{
		{classifyPostgres(&pgconn.PgError{SeverityUnlocalized: "ERROR", Code: "25006"}), driver.CodeUnavailable},
		{classifyPostgres(&pgconn.PgError{SeverityUnlocalized: "FATAL", Code: "57P01"}), driver.CodeCrash},
		{classifyPostgres(io.ErrUnexpectedEOF), driver.CodeCrash},
		{classifyPostgres(pgx.ErrNoRows), driver.CodeKeyDoesNotExist},
		{classifyPostgres(errDiffers), driver.CodePreconditionFailed},
		{classifyZooKeeper(zk.ErrNoServer), driver.CodeUnavailable},
		{classifyZooKeeper(zk.ErrConnectionClosed), driver.CodeCrash},
		{classifyZooKeeper(zk.ErrSessionExpired), driver.CodeCrash},
		{classifyZooKeeper(zk.ErrNoNode), driver.CodeKeyDoesNotExist},
	} {
		if got := clientprocess.Code(c.err); got != c.want {
			t.Errorf("%v: got code %d, want %d", c.err, got, c.want)
		}
	}
}

// raftmark refuses to send a password in plaintext only if the system file declares it.
func TestPostgresIgnoresThePasswordInTheEnvironment(t *testing.T) {
	t.Setenv("PGPASSWORD", "made-up-secret")
	config, err := (&Postgres{Login: Login{User: "u"}}).config("127.0.0.1:1")
	if err != nil {
		t.Fatal(err)
	}
	if got := config.ConnConfig.Password; got != "" {
		t.Errorf("got the password %q, want none", got)
	}
}

func TestReadsShareOnlyARoundThatBeganAfterThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b barrier
		rounds := []error{errors.New("first"), errors.New("second")}
		finish := make(chan error)
		catchUp := func() error { return <-finish }

		var reads sync.WaitGroup
		reads.Go(func() {
			if got := b.pass(catchUp); !errors.Is(got, rounds[0]) {
				t.Errorf("the first read: got %v, want %v", got, rounds[0])
			}
		})
		synctest.Wait()

		reads.Go(func() {
			if got := b.pass(catchUp); !errors.Is(got, rounds[1]) {
				t.Errorf("a read during the first round: got %v, want %v", got, rounds[1])
			}
		})
		for joined := false; !joined; runtime.Gosched() { // synctest cannot wait for a mutex
			b.mu.Lock()
			joined = b.next != nil
			b.mu.Unlock()
		}

		finish <- rounds[0]
		finish <- rounds[1]
		reads.Wait()
	})
}

func TestRequestThatGetsNoSlotIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := make(slots, 1)
		if first, second := s.take(), s.take(); first != nil || clientprocess.Code(second) != driver.CodeUnavailable {
			t.Errorf("got %v and %v, want a slot and then a definite error", first, second)
		}
	})
}

type fakeConnection struct{ breaker }

func (fakeConnection) close() {}

func TestLinkRefusesRequestsUntilItHasReconnected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLink(t.Context(), func(context.Context) (fakeConnection, error) { return fakeConnection{newBreaker()}, nil })
		first, err := l.get()
		if err != nil {
			t.Fatal(err)
		}

		first.markBroken()
		if _, err := l.get(); clientprocess.Code(err) != driver.CodeUnavailable {
			t.Errorf("after the break: got %v, want a definite error", err)
		}

		<-time.After(2 * redialEvery)
		if second, err := l.get(); err != nil || second.done == first.done {
			t.Errorf("got error %v, want a new connection", err)
		}
	})
}

func TestRedeliveredWriteDoesNotReplaceALaterOne(t *testing.T) {
	q := newQueueReader(Login{}, nil)
	older := amqp.Delivery{MessageId: "k", Body: []byte("old"), Headers: amqp.Table{sentHeader: int64(1)}}
	newer := amqp.Delivery{MessageId: "k", Body: []byte("new"), Headers: amqp.Table{sentHeader: int64(2)}}
	for _, d := range []amqp.Delivery{older, newer, older, {MessageId: "marker"}} {
		q.apply(d)
	}
	if len(q.latest) != 1 || q.latest["k"].value != "new" {
		t.Errorf("got %v, want only the newer write", q.latest)
	}
}

func TestAllClientsOfAClusterUseTheFirstReader(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs abstract Unix sockets")
	}
	nodes := []string{t.TempDir()} // a name that no other test has
	values := map[string]*string{"k": new("v"), "empty": new("")}
	first := newSharedReader(t.Context(), nodes, func(key string) (*string, error) { return values[key], nil })
	second := newSharedReader(t.Context(), nodes, func(string) (*string, error) { return new("own"), nil })

	for _, reader := range []*sharedReader{first, second} {
		for key, want := range values {
			if got, err := reader.read(key); err != nil || *got != *want {
				t.Errorf("%s: got %v and error %v, want %q", key, got, err, *want)
			}
		}
		if _, err := reader.read("absent"); !errors.Is(err, errMissing) {
			t.Errorf("got %v, want %v", err, errMissing)
		}
	}
}
