package etcdclient

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/raftmark/raftmark/loadgen"
)

// unaryAttempts is clientv3.Config.MaxUnaryRetries: the number of attempts, the first one included.
const unaryAttempts = 1

// requestSlack is the maximum size of a request, excluding its value.
const requestSlack = 1 << 20

// server holds the clients that are connected to one etcd server.
type server struct {
	addr    string
	clients []*clientv3.Client
	next    atomic.Uint64
}

func newServer(addr string, o Options) (*server, error) {
	s := &server{addr: addr}
	for range o.Conns {
		client, err := clientv3.New(clientv3.Config{
			Endpoints: []string{"http://" + addr}, Logger: zap.NewNop(), MaxUnaryRetries: unaryAttempts,
			MaxCallSendMsgSize: loadgen.PayloadMax + requestSlack,
			DialOptions: []grpc.DialOption{
				grpc.WithDisableRetry(), grpc.WithChainUnaryInterceptor(failFast), grpc.WithStatsHandler(sendTimes{o.Clock}),
				grpc.WithConnectParams(grpc.ConnectParams{
					MinConnectTimeout: o.DialTimeout,
					Backoff:           backoff.Config{BaseDelay: o.BackoffMin, Multiplier: 2, MaxDelay: o.BackoffMax},
				}),
			},
		})
		if err != nil {
			return nil, errors.Join(err, s.close())
		}
		client.ActiveConnection().Connect() // connect now, not on the first operation
		s.clients = append(s.clients, client)
	}
	return s, nil
}

// failFast makes a call fail immediately if its server is unreachable. By default the client waits for that server
// until the deadline, even if another one has become the leader.
func failFast(
	ctx context.Context, method string, req, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker,
	opts ...grpc.CallOption,
) error {
	return invoke(ctx, method, req, reply, conn, append(opts, grpc.WaitForReady(false))...)
}

func (s *server) client() *clientv3.Client { return s.clients[s.next.Add(1)%uint64(len(s.clients))] }

// leads returns whether the server is the leader, and its term.
func (s *server) leads(ctx context.Context, timeout time.Duration) (bool, uint64) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	answer, err := s.status(ctx)
	if err != nil {
		return false, 0
	}
	return answer.GetLeader() != 0 && answer.GetLeader() == answer.GetHeader().GetMemberId(), answer.GetRaftTerm()
}

// status queries the server's status. It bypasses clientv3's Status, which opens a connection per call.
func (s *server) status(ctx context.Context) (*pb.StatusResponse, error) {
	answer, err := pb.NewMaintenanceClient(s.clients[0].ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	if err == nil && answer.GetHeader() == nil {
		err = errors.New("a status without a header")
	}
	return answer, err
}

func (s *server) close() error {
	var errs []error
	for _, client := range s.clients {
		if err := client.Close(); err != nil && !errors.Is(err, context.Canceled) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
