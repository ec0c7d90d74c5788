// Package natsclient is the client process of the embedded system file for NATS JetStream.
//
//	err := natsclient.Serve(ctx, os.Stdin, os.Stdout)
//
// It stores keys in a key-value bucket, through the one server that the init message names. In addition to read and
// write, it answers the message create_bucket. It never resends a write, and it reads from the stream's leader.
package natsclient
