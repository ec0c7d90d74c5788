// Package interrupt lets a program stop gracefully on a signal, and keep running if its output pipe closes.
//
//	ctx, stop := interrupt.Context(context.Background())   // SIGINT, SIGTERM and SIGHUP cancel ctx
//	interrupt.OutlivePipes()                               // a broken pipe is a write error, not a fatal SIGPIPE
package interrupt
