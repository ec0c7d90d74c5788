// Package natsclient implements the client process that the built-in system file for NATS JetStream uses.
//
//	err := natsclient.Serve(ctx, os.Stdin, os.Stdout)
//
// It stores keys in a key-value bucket, and connects only to the server named in the init message. It handles read,
// write and create_bucket messages. It never resends a write, and it reads from the stream's leader.
package natsclient
