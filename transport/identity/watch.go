package identity

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
)

// Bounds of Options.RereadInterval.
const (
	RereadIntervalMin = 10 * time.Millisecond
	RereadIntervalMax = 24 * time.Hour
)

// ErrNoFiles means that the identity has no files to reload.
var ErrNoFiles = errors.New("identity was not loaded from files")

// Options configure Open. A zero field means its default.
type Options struct {
	// Files holds the paths of the identity files. Required.
	Files Files
	// RereadInterval is the time between reloads, from 10ms to 24h. A lower value applies renewals and revocations sooner,
	// but reads a few small files more often. Default 2s.
	RereadInterval time.Duration
	// Logger receives certificate events; nil discards them.
	Logger *slog.Logger
}

// WithDefaults returns a copy in which each zero field has its default.
func (o Options) WithDefaults() Options {
	o.RereadInterval = cmp.Or(o.RereadInterval, 2*time.Second)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Files.Authority != "", "Files.Authority is empty: want a file")
	errs.Check(o.Files.Certificate != "", "Files.Certificate is empty: want a file")
	errs.Check(o.Files.Key != "", "Files.Key is empty: want a file")
	errs.Check(o.RereadInterval >= RereadIntervalMin && o.RereadInterval <= RereadIntervalMax,
		"RereadInterval = %v: want %v to %v", o.RereadInterval, RereadIntervalMin, RereadIntervalMax)
	return errs.Err()
}

// source reloads an identity from its files.
type source struct {
	options Options
	stop    chan struct{}
	stopped sync.Once
	done    chan struct{}

	rereads, failed atomic.Uint64

	mu   sync.Mutex
	used contents // file contents from which the current state was built
	pendingReload

	warned time.Time // time of the last expiry warning; accessed only by source.warn
}

// pendingReload tracks file contents that differ from those in use.
type pendingReload struct {
	// broken holds the invalid file contents that were last read, and sightings counts how often they were read. The field
	// broke holds the resulting error, and is set once that error has been logged.
	broken    contents
	sightings int
	broke     error
	// shorter holds file contents that remove entries from the revocation list and await confirmation by a second read. It
	// is nil if there are none.
	shorter *contents
}

// Open loads an identity from files and reloads it periodically until Close. Changes apply from the next handshake.
// Invalid files are logged and counted, and leave the identity unchanged.
//
// Open polls the file contents instead of using file notifications or signals. Polling works on any file system, does
// not depend on modification times, and does not require the renewal tool to know which processes to signal.
func Open(o Options) (*Identity, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, fmt.Errorf("identity options: %w", err)
	}
	id, c, err := load(o.Files)
	if err != nil {
		return nil, err
	}
	id.source = &source{options: o, stop: make(chan struct{}), done: make(chan struct{}), used: c}
	id.source.warn(id)
	go id.source.run(id)
	return id, nil
}

// Close stops reloading and waits for the goroutine to exit. The identity remains usable.
func (id *Identity) Close() error {
	if s := id.source; s != nil {
		s.stopped.Do(func() { close(s.stop) })
		<-s.done
	}
	return nil
}

func (s *source) run(id *Identity) {
	defer close(s.done)
	tick := time.NewTicker(s.options.RereadInterval)
	defer tick.Stop()
	for {
		select {
		case <-s.stop:
			return
		case <-tick.C:
			_, _ = s.reread(id, false)
			s.warn(id)
		}
	}
}

// Reread reloads the files immediately, and reports whether the identity changed. It returns an error if the files are
// invalid, or if the change must be confirmed by another read.
func (id *Identity) Reread() (changed bool, err error) {
	if id.source == nil {
		return false, ErrNoFiles
	}
	return id.source.reread(id, true)
}

// errShorter means that the revocation list has lost entries, possibly because it is being rewritten.
var errShorter = errors.New("the list of revoked certificates has lost entries: the change takes effect if the next " +
	"reload confirms it")

// errVanished means that the revocation list is missing, so it is unknown which certificates are revoked.
var errVanished = errors.New("the list of revoked certificates is missing: use an empty file if none is revoked")

// reread reloads the identity if the files have changed. Unless atOnce is set, invalid files are reported only on the
// second read, because an update may still be in progress. For the same reason, a revocation list that has lost entries
// is applied only on the second read, regardless of atOnce.
func (s *source) reread(id *Identity, atOnce bool) (changed bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	c, err := s.options.Files.read()
	if err == nil && c.equal(s.used) {
		s.pendingReload = pendingReload{}
		return false, nil
	}

	id.changing.Lock() // OfCluster must not run between the checks and the replacement
	defer id.changing.Unlock()

	var next *state
	if err == nil {
		next, err = s.usable(id, c)
	}

	lost := 0
	if err == nil {
		was, _ := parseRevoked(s.used.revoked) // cannot fail: these contents were parsed before
		lost = was.lost(next.revoked)
		if lost > 0 && (s.shorter == nil || !s.shorter.equal(c)) {
			s.pendingReload = pendingReload{shorter: &c}
			return false, errShorter
		}
	}

	s.shorter = nil
	if err == nil {
		s.used = c
		s.pendingReload = pendingReload{}
		s.rereads.Add(1)
		id.setState(next)
		if lost > 0 {
			s.options.Logger.Warn("the list of revoked certificates has lost entries: those certificates are accepted again",
				"node", uint64(id.node), "lost", lost, "revoked", len(next.revoked))
		}

		s.options.Logger.Info("certificates reloaded", "node", uint64(id.node), "serial", Serial(next.pair.Leaf),
			"not_after", next.pair.Leaf.NotAfter, "authorities", len(next.authorities), "revoked", len(next.revoked))
		if next.revoked.has(next.pair.Leaf) {
			s.options.Logger.Error("this node's certificate is revoked", "node", uint64(id.node),
				"serial", Serial(next.pair.Leaf))
		}
		return true, nil
	}

	s.reportBroken(id, c, err, atOnce)
	return false, err
}

// reportBroken logs and counts invalid file contents, once for each distinct version. s.mu must be held.
func (s *source) reportBroken(id *Identity, c contents, err error, atOnce bool) {
	if s.sightings == 0 || !s.broken.equal(c) {
		s.broken = c
		s.sightings = 0
		s.broke = nil
	}
	s.sightings++
	if s.broke != nil || (s.sightings == 1 && !atOnce) {
		return
	}
	s.broke = err
	s.failed.Add(1)
	s.options.Logger.Error("cannot load the new certificates; keeping the old ones", "node", uint64(id.node), "err", err)
}

// usable validates c and returns the resulting state. It applies the same checks as at startup, with one exception: it
// accepts a revoked node certificate if the current one is no longer valid either. The node then has no working
// certificate to keep, and still needs the new revocation list to refuse other peers. id.changing must be held.
func (s *source) usable(id *Identity, c contents) (*state, error) {
	if c.revoked == nil && len(s.used.revoked) > 0 {
		return nil, fmt.Errorf("%s: %w", s.options.Files.Revoked, errVanished)
	}

	m, err := s.options.Files.parse(c)
	if err != nil {
		return nil, err
	}

	next, err := newState(m)
	if reasonOf(err) == ReasonRevoked && !id.current.Load().worksWith(next) {
		err = nil
	}
	if err == nil {
		err = id.checkOwnClusterID(next)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.options.Files.Certificate, err)
	}

	if name := next.name(); name != PeerName(id.cluster, id.node) {
		return nil, fmt.Errorf("%s: belongs to %s of cluster %q, want node %d of cluster %q",
			s.options.Files.Certificate, name.label(), name.Cluster, id.node, id.cluster)
	}
	return next, nil
}

// warnInterval is the minimum time between expiry warnings.
const warnInterval = 12 * time.Hour

// warn logs a warning if the node's certificate has expired or is in the last tenth of its lifetime.
func (s *source) warn(id *Identity) {
	leaf := id.current.Load().pair.Leaf
	left := time.Until(leaf.NotAfter)
	if left > leaf.NotAfter.Sub(leaf.NotBefore)/10 || time.Since(s.warned) < warnInterval {
		return
	}
	s.warned = time.Now()
	s.options.Logger.Warn("this node's certificate expires soon or has expired: renew it with raftmark certs renew",
		"node", uint64(id.node), "not_after", leaf.NotAfter, "left", left.Round(time.Second).String())
}

// Status describes the current state of an identity.
type Status struct {
	Name   string `json:"name"`
	Serial string `json:"serial"`
	// NotBefore and NotAfter delimit the certificate's validity period.
	NotBefore time.Time `json:"not_before"`
	NotAfter  time.Time `json:"not_after"`
	// Authorities lists the fingerprints of the trusted CAs. Revoked is the length of the revocation list.
	Authorities []string `json:"authorities"`
	Revoked     int      `json:"revoked"`
	// Rereads counts successful reloads, and RereadsFailed counts failed ones. Broken explains why the current files are
	// unusable.
	Rereads       uint64 `json:"rereads"`
	RereadsFailed uint64 `json:"rereads_failed"`
	Broken        string `json:"broken,omitempty"`
}

// Status returns the identity's current state.
func (id *Identity) Status() Status {
	now := id.current.Load()
	s := Status{
		Name:      now.name().String(),
		Serial:    Serial(now.pair.Leaf),
		NotBefore: now.pair.Leaf.NotBefore,
		NotAfter:  now.pair.Leaf.NotAfter,
		Revoked:   len(now.revoked),
	}

	for _, authority := range now.authorities {
		s.Authorities = append(s.Authorities, Fingerprint(authority))
	}
	if from := id.source; from != nil {
		s.Rereads, s.RereadsFailed = from.rereads.Load(), from.failed.Load()
		from.mu.Lock()
		defer from.mu.Unlock()
		if from.broke != nil {
			s.Broken = from.broke.Error()
		}
	}

	return s
}
