package driver

import (
	"context"
	"net"

	"google.golang.org/grpc"
)

// ServeEmptyGRPC is like [ServeEmpty]. Its server answers every method with a message without fields.
func ServeEmptyGRPC(ctx context.Context, fail context.CancelCauseFunc) (port int, err error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}

	reply := func(_ any, stream grpc.ServerStream) error {
		if err := stream.RecvMsg(new([]byte)); err != nil {
			return err
		}
		return stream.SendMsg([]byte{})
	}
	server := grpc.NewServer(grpc.ForceServerCodecV2(bytesCodec{}), grpc.UnknownServiceHandler(reply))

	context.AfterFunc(ctx, server.Stop)
	go func() { fail(server.Serve(listener)) }()
	return listener.Addr().(*net.TCPAddr).Port, nil
}
