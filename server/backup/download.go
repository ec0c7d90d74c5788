package backup

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/access"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/server/adminhttp"
)

// ErrorTrailer is the HTTP trailer in which a node reports why it could not finish a backup.
const ErrorTrailer = "Raftmark-Error"

const (
	retryPause    = 100 * time.Millisecond
	heldBackBytes = 1 << 20
)

// ErrUnreachable means that no admin port could be reached.
var ErrUnreachable = errors.New("no node answers")

// Download takes a backup from a running cluster.
type Download struct {
	// Admins are the addresses of the nodes' admin ports, which are tried in order.
	Admins []string
	// Credentials apply to all admin ports.
	Credentials access.Credentials
	// Timeout limits the wait for a node that can serve the backup, and each idle period during the transfer. It does not
	// limit the total transfer time.
	Timeout time.Duration
	// Progress, if not nil, is called with the number of bytes received so far.
	Progress func(bytes int64)
}

// ToFile stores the backup at path, readable by its owner only. The file is created or replaced atomically, after the
// backup has been verified and synced.
func (d Download) ToFile(ctx context.Context, path string) (h Header, size int64, err error) {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		path = resolved
	}
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return h, 0, fmt.Errorf("%s is not a regular file", path)
	}

	var file *atomicfile.File
	abort := func() {
		if file != nil {
			file.Abort()
		}
	}
	defer abort()

	h, size, err = d.run(ctx, func(int64) (_ io.Writer, err error) {
		abort()
		file, err = atomicfile.Create(path, atomicfile.Options{Mode: 0o600, Sync: atomicfile.SyncAll, Visible: true})
		return file, err
	})
	if err != nil {
		return h, 0, err
	}
	return h, size, file.Commit()
}

// To writes the backup to out and verifies it while streaming. It buffers the first heldBackBytes, and can fail over to
// another node only until that buffer is flushed.
func (d Download) To(ctx context.Context, out io.Writer) (Header, int64, error) {
	buffer := bufio.NewWriterSize(out, heldBackBytes)
	h, size, err := d.run(ctx, func(received int64) (io.Writer, error) {
		if received > heldBackBytes {
			return nil, errors.New("the output cannot be rewound to try another node")
		}
		buffer.Reset(out)
		return buffer, nil
	})
	if err != nil {
		return h, size, err
	}
	return h, size, buffer.Flush()
}

// run tries the nodes in turn until one sends a complete backup. A node whose transfer failed is not retried. rewind
// returns a fresh output for each attempt; its argument is the number of bytes that the previous attempt received.
func (d Download) run(ctx context.Context, rewind func(received int64) (io.Writer, error)) (Header, int64, error) {
	client := &http.Client{Transport: adminhttp.NewTransport(&http.Transport{DisableKeepAlives: true}, d.Credentials)}
	out, err := rewind(0)
	if err != nil {
		return Header{}, 0, err
	}

	failed := map[string]error{}
	for end := time.Now().Add(d.Timeout); ; {
		var reasons []string
		answered := len(failed) > 0
		temporary := false
		for _, admin := range d.Admins {
			// Split the timeout, so that an unresponsive node leaves time to try the others.
			t := newTransfer(ctx, d.Timeout/time.Duration(len(d.Admins)))
			var response *http.Response
			if err = failed[admin]; err == nil {
				response, err = t.request(client, admin)
			}

			if err == nil {
				t.patience = d.Timeout
				t.out = out
				t.progress = d.Progress
				var h Header
				if h, err = t.receive(response); err == nil || t.writeErr != nil {
					t.cancel(nil)
					return h, t.bytes, err
				}

				answered, failed[admin] = true, err
				var stuck error
				out, stuck = rewind(t.bytes)
				if stuck != nil {
					t.cancel(nil)
					return h, t.bytes, fmt.Errorf("%s: %w; %w", admin, err, stuck)
				}
			} else if rejected, ok := errors.AsType[*adminhttp.StatusError](err); ok {
				answered, err = true, refusal(rejected)
				temporary = temporary || rejected.Code == http.StatusServiceUnavailable
			}

			t.cancel(nil)
			answered = answered || adminhttp.Refusal(err) != ""
			temporary = temporary || (failed[admin] == nil && adminhttp.Starting(ctx, err))
			reasons = append(reasons, fmt.Sprintf("%s: %v", admin, err))
		}

		switch why := strings.Join(reasons, "; "); {
		case ctx.Err() != nil:
			return Header{}, 0, context.Cause(ctx)
		case temporary && time.Now().Before(end):
			time.Sleep(retryPause)
		case !answered:
			return Header{}, 0, fmt.Errorf("%w: %s", ErrUnreachable, why)
		default:
			return Header{}, 0, errors.New(why)
		}
	}
}

// refusal returns the reason why a node rejected the request.
func refusal(rejected *adminhttp.StatusError) error {
	switch {
	case rejected.Code == http.StatusNotFound:
		return errors.New("this port does not serve backups: upgrade the node, or stop it and restore from its data " +
			"directory")
	case rejected.Reason != "":
		return errors.New(rejected.Reason)
	}
	return rejected
}

// transfer is one backup request. It is canceled if the node sends nothing within the idle timeout, t.patience.
type transfer struct {
	ctx      context.Context
	cancel   context.CancelCauseFunc
	patience time.Duration

	body     io.Reader
	out      io.Writer
	progress func(int64)
	bytes    int64
	writeErr error
}

func newTransfer(ctx context.Context, patience time.Duration) *transfer {
	t := &transfer{patience: patience}
	t.ctx, t.cancel = context.WithCancelCause(ctx)
	return t
}

// await runs one network operation under the idle timeout. Time spent writing to a slow disk or pipe does not count.
func (t *transfer) await(wait func() error) error {
	patience := t.patience
	timer := time.AfterFunc(patience, func() { t.cancel(fmt.Errorf("the node sent nothing for %v", patience)) })
	defer timer.Stop()
	if err := wait(); err != nil {
		return cmp.Or(context.Cause(t.ctx), err)
	}
	return nil
}

func (t *transfer) request(client *http.Client, admin string) (response *http.Response, err error) {
	err = t.await(func() (err error) {
		response, err = adminhttp.Open(t.ctx, client, http.MethodPost, admin, "/backup", struct{}{})
		return err
	})
	return response, err
}

func (t *transfer) receive(response *http.Response) (Header, error) {
	defer func() { _ = response.Body.Close() }()
	t.body = response.Body
	r, err := NewReader(t)
	if err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	if why := response.Trailer.Get(ErrorTrailer); why != "" {
		err = fmt.Errorf("the node aborted the backup: %s", why)
	}
	if err = cmp.Or(t.writeErr, err); err != nil {
		return Header{}, err
	}
	return r.Header, nil
}

// Read implements io.Reader: it copies the response to the output while a Reader verifies it.
func (t *transfer) Read(p []byte) (n int, err error) {
	err = t.await(func() (err error) {
		n, err = t.body.Read(p)
		return err
	})
	_, t.writeErr = t.out.Write(p[:n])
	if t.writeErr != nil {
		return 0, t.writeErr
	}
	t.bytes += int64(n)
	if t.progress != nil {
		t.progress(t.bytes)
	}
	return n, err
}
