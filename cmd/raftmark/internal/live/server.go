package live

import (
	"embed"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/clusterview"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/localweb"
)

//go:embed web
var files embed.FS

// finishWait is how long Finish waits for a browser.
const finishWait = 3 * time.Second

// Serve serves the live page for a board, using the given style sheet. If controls is nil, the page is read-only.
func Serve(b *Board, controls *Controls, style string) (*localweb.Server, error) {
	s, err := localweb.Start(0, style, files, clusterview.Files())
	if err != nil {
		return nil, err
	}

	s.Private("GET /state", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(b.snapshot()) // fails only if the browser is gone
	})
	s.Private("GET /report/{number}", b.serveReport)
	s.Private("GET /finished", func(http.ResponseWriter, *http.Request) {
		select {
		case b.fetched <- struct{}{}:
		default:
		}
	})

	if controls != nil {
		s.Private("POST /action", controls.serveAction)
	}
	return s, nil
}

func (b *Board) serveReport(w http.ResponseWriter, r *http.Request) {
	reports := b.snapshot().Reports
	i, err := strconv.Atoi(r.PathValue("number"))
	if err != nil || i < 0 || i >= len(reports) {
		http.NotFound(w, r)
		return
	}
	text, err := standalone(reports[i].Page)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(text) // fails only if the browser is gone
}

func (k *Controls) serveAction(w http.ResponseWriter, r *http.Request) {
	var a action
	if err := json.NewDecoder(r.Body).Decode(&a); err != nil {
		http.Error(w, "read the action: "+err.Error(), http.StatusBadRequest)
	} else if err := k.do(r.Context(), a); err != nil {
		http.Error(w, exit.OneLine(err).Error(), http.StatusConflict)
	}
}

// Finish marks the benchmark as finished. If a browser is watching, Finish gives it a moment to fetch the reports, so
// that their links work after this process has exited.
func (b *Board) Finish() {
	b.change(func(s *state) { s.Done = true })
	if b.watched() {
		select {
		case <-b.fetched:
		case <-time.After(finishWait):
		}
	}
}
