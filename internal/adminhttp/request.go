package adminhttp

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
)

// Do is like client.Do, but its error omits the URL, which the caller adds, and reports a reply that is not HTTP.
func Do(client *http.Client, request *http.Request) (*http.Response, error) {
	var replied atomic.Bool
	trace := &httptrace.ClientTrace{GotFirstResponseByte: func() { replied.Store(true) }}
	response, err := client.Do(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	if err == nil {
		return response, nil
	}
	err = errors.Unwrap(err) // a *url.Error
	// net/http has no error type for a malformed response, so assume one if the connection itself did not fail.
	var network net.Error
	if replied.Load() && request.Context().Err() == nil && !errors.As(err, &network) &&
		!errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("%w: this is not an admin port; raftmark cluster status lists them", err)
	}
	return nil, err
}
