// Package clientprocess implements the client's side of the protocol between raftmark and a client process, which
// docs/reference/system-files.md describes. The client of a server only executes requests.
//
//	err := clientprocess.Serve(ctx, os.Stdin, os.Stdout, client)
package clientprocess
