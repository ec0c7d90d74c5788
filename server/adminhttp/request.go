package adminhttp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"

	"github.com/raftmark/raftmark/internal/access"
)

// The maximum sizes of a response body that is read into memory.
const bodyBytesMax, errorBytesMax = 64 << 20, 1 << 20

var errNotAdminPort = errors.New("this is not an admin port; raftmark cluster status lists them")

// StatusError is a response with a status other than 200 OK.
type StatusError struct {
	Code   int
	Body   []byte
	Reason string // the field "error" of a JSON body, if any
}

// Error implements error.
func (e *StatusError) Error() string {
	if e.Reason != "" {
		return fmt.Sprintf("%d %s: %s", e.Code, http.StatusText(e.Code), e.Reason)
	}
	return fmt.Sprintf("%d %s: %.200q", e.Code, http.StatusText(e.Code), bytes.TrimSpace(e.Body))
}

// TransportError means that no complete response arrived. The request may have taken effect.
type TransportError struct{ error }

// Unwrap returns the cause.
func (e TransportError) Unwrap() error { return e.error }

// Get returns the body of the response to a GET request.
func Get(ctx context.Context, client *http.Client, address, path string) ([]byte, error) {
	response, err := Open(ctx, client, http.MethodGet, address, path, nil)
	if err != nil {
		return nil, err
	}
	return read(response, bodyBytesMax)
}

// Call is like [Open], but decodes the JSON response into the value that into points to.
func Call(ctx context.Context, client *http.Client, method, address, path string, body, into any) error {
	response, err := Open(ctx, client, method, address, path, body)
	if err != nil {
		return err
	}
	text, err := read(response, bodyBytesMax)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// Open sends a request, with body encoded as JSON unless it is nil. The caller must close the response's body.
func Open(ctx context.Context, client *http.Client, method, address, path string, body any) (*http.Response, error) {
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return nil, err
		}
	}

	var replied atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotFirstResponseByte: func() { replied.Store(true) }})
	request, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, &content)
	if err != nil {
		return nil, err
	}
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}

	response, err := client.Do(request)
	if err != nil {
		err = errors.Unwrap(err) // strip the *url.Error, which repeats the address and path
		// net/http has no error type for a malformed response, so assume one if the connection itself did not fail.
		var network net.Error
		if replied.Load() && ctx.Err() == nil && !errors.As(err, &network) && !errors.Is(err, io.ErrUnexpectedEOF) {
			err = fmt.Errorf("%w: %w", err, errNotAdminPort)
		}
		return nil, TransportError{access.SuggestCertificateFix(err)}
	}

	if response.StatusCode == http.StatusOK {
		return response, nil
	}

	text, err := read(response, errorBytesMax)
	if err != nil {
		return nil, err
	}

	var reason struct{ Error string }
	_ = json.Unmarshal(text, &reason) // the body may be plain text
	return nil, &StatusError{Code: response.StatusCode, Body: text, Reason: reason.Error}
}

// read returns at most limit bytes of a response's body, and closes it.
func read(response *http.Response, limit int64) ([]byte, error) {
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(io.LimitReader(response.Body, limit))
	if err != nil {
		return nil, TransportError{err}
	}
	return text, nil
}
