package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server/backup"
)

const (
	// backupsMax bounds the backups that the admin port serves at once; further requests get status 503.
	backupsMax = 2
	// backupStallMax is the write timeout of a backup stream. It is needed because the backup holds a snapshot of the
	// state machine open, which prevents overwritten data from being deleted.
	backupStallMax = time.Minute
)

var errNullBackup = errors.New("the state machine is null, and has no state to back up")

// Backup writes a backup of the state machine to w, and returns the index of the last entry in it. The backup contains
// every command that any node acknowledged before the call. The node needs a quorum, but need not be the leader. It
// keeps serving during the backup. It flushes its state machine first, but writes no copy to its own disk. Stopping the
// node aborts the backup after the current call of w.Write returns. See [Restore].
func (n *Node) Backup(ctx context.Context, w io.Writer) (raft.Index, error) {
	return n.backUp(ctx, func(context.Context) io.Writer { return w })
}

// backUp implements Backup. After all preconditions are checked, it calls begin to get the destination. The context
// passed to begin is canceled when the node stops.
func (n *Node) backUp(ctx context.Context, begin func(context.Context) io.Writer) (index raft.Index, err error) {
	if n.config.Machine == MachineNull {
		return 0, errNullBackup
	}
	if _, err := n.replica.ReadIndex(ctx); err != nil {
		return 0, fmt.Errorf("a backup needs a quorum (without one, restore from a stopped node's data directory): %w", err)
	}

	err = n.replica.WithView(ctx, func(ctx context.Context, view raft.View, last raft.EntryID) error {
		index = last.Index
		h := backup.Header{
			Cluster:   n.config.Cluster,
			ClusterID: uint64(n.ClusterID()),
			Node:      n.config.Node,
			Index:     last.Index,
			Term:      last.Term,
			Machine:   n.settingsCheck.now().Machine,
			Taken:     time.Now().UTC(),
		}

		w := begin(ctx)
		return backup.Write(writerFunc(func(p []byte) (int, error) {
			if err := context.Cause(ctx); err != nil {
				return 0, err
			}
			return w.Write(p)
		}), h, view.Stream)
	})
	if err != nil {
		n.config.Logger.Warn("backup failed", "node", uint64(n.config.Node), "err", err)
		return 0, err
	}

	n.config.Logger.Info("backup sent", "node", uint64(n.config.Node), "index", uint64(index))
	return index, nil
}

type writerFunc func([]byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// backupHandler returns the handler of POST /backup.
func (n *Node) backupHandler() http.HandlerFunc {
	slots := make(chan struct{}, backupsMax)
	return func(w http.ResponseWriter, r *http.Request) {
		if !n.decodeRequest(w, r, &struct{}{}) {
			return
		}
		if stall := n.diskStall(); stall != "" {
			n.refuse(w, "unavailable", http.StatusServiceUnavailable, errors.New(stall))
			return
		}

		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		default:
			n.refuse(w, "busy", http.StatusServiceUnavailable, fmt.Errorf("%d backups are in progress", backupsMax))
			return
		}

		stream := n.streamBackup(r.Context())
		begun := false
		defer func() { _ = stream.Close() }()

		_, err := io.Copy(writerFunc(func(p []byte) (int, error) {
			if !begun {
				begun = true
				w.Header().Set("Content-Type", "application/octet-stream")
				w.Header().Set("Trailer", backup.ErrorTrailer)
				w.Header().Set("Connection", "close") // no later request may inherit the write deadline
			}
			return writeWithin(w, p)
		}), stream)

		switch {
		case err == nil:
		case begun:
			w.Header().Set(backup.ErrorTrailer, oneLine(err.Error()))
		case errors.Is(err, errNullBackup):
			n.refuse(w, codeBadRequest, http.StatusConflict, err)
		default:
			n.refuse(w, "unavailable", http.StatusServiceUnavailable, err)
		}
	}
}

// streamBackup takes a backup in another goroutine, so that canceling ctx interrupts the reader even if the disk hangs.
func (n *Node) streamBackup(ctx context.Context) io.ReadCloser {
	r, w := io.Pipe()
	abortWith := func(ctx context.Context) (stop func() bool) {
		return context.AfterFunc(ctx, func() { w.CloseWithError(context.Cause(ctx)) })
	}
	abortWith(ctx)
	go func() {
		_, err := n.backUp(ctx, func(view context.Context) io.Writer {
			return writerFunc(func(p []byte) (int, error) {
				defer abortWith(view)() // a stopping node does not wait for a slow client
				return w.Write(p)
			})
		})
		w.CloseWithError(err)
	}()

	return r
}

// writeWithin writes p to the client, and gives up after backupStallMax.
func writeWithin(w http.ResponseWriter, p []byte) (int, error) {
	c := http.NewResponseController(w)
	if err := c.SetWriteDeadline(time.Now().Add(backupStallMax)); err != nil {
		return 0, err
	}
	n, err := w.Write(p)
	if err == nil {
		err = c.Flush()
	}
	return n, err
}

// oneLine returns the first line of an error message.
func oneLine(s string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(s), "\n")
	return line
}
