package server

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/kv"
	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/storage/hookfs"
	logmem "github.com/raftmark/raftmark/storage/mem"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/segments"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/transport"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/quic"
	"github.com/raftmark/raftmark/transport/tcp"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// parts are the components of a node. Only this file maps their names in the configuration to implementations.
type parts struct {
	log               replica.Log
	machine           machine
	transport         PeerTransport
	identity          *identity.Identity // nil unless a port uses TLS
	snapshots         replica.Snapshots
	claim             *storage.Claim      // the directory lock; set only if the log does not own it
	dirLock           *storage.Claim      // the log's lock on the data directory; nil if the log is in memory
	known             *raft.Configuration // see Config.known
	bootstrappedAlone bool                // this node was the only initial member of its cluster
	cluster           storage.Cluster     // persisted in the data directory if the start succeeds
	claims            *claims
	settingsCheck     *settingsCheck
	incarnationID     storage.IncarnationID // has no disk ID if the log is in memory
	adoptions         uint64
	gate              *gate
	faults            *faultfs.FS // used by the log, the state machine and the snapshots; nil unless faults are enabled
	watch             *hookfs.Watch
	files             *datafiles.FS // lies below faults and watch; nil unless set by openParts
	links             *linkfaults.Links
	restored          restoreRecord
	telemetry         *telemetry.Recorder // nil if tracing is off
}

// machine is implemented by every state machine of package kv.
type machine interface {
	replica.Machine
	// Read executes a read-only command. It may run concurrently with Apply.
	Read(command []byte) (reply []byte, err error)
	// Hash returns the hash of the whole state. It may run concurrently with Apply.
	Hash() (raft.Index, kv.Hash, error)
}

// openParts opens the log, which locks the data directory, then the state machine, the snapshots and the transport.
func openParts(c Config) (p parts, err error) {
	defer func() {
		if err != nil {
			err = errors.Join(err, p.close())
		}
	}()

	p.telemetry = c.telemetry
	p.watch = &hookfs.Watch{}
	p.files = datafiles.New(pebble.SystemFS(), c.dirsThatMayBeEmpty()...)
	if c.EnableFaults {
		p.faults = faultfs.New(p.files, c.DataDir)
		if err := p.faults.Add(c.DiskFaults...); err != nil {
			return p, ConfigError{err} // already checked by Validate
		}
	}
	if p.restored, err = c.checkRestored(); err != nil {
		return p, err
	}
	if err := c.checkMachineDir(); err != nil {
		return p, err
	}

	if err := p.openIdentity(c); err != nil {
		return p, err
	}
	if err := p.openLog(c); err != nil {
		return p, failing(PartLog, adviseCopied(err))
	}
	if err := p.checkRestoredPeers(c); err != nil {
		return p, err
	}
	if err := p.loadMembership(&c); err != nil {
		return p, failing(PartLog, err)
	}
	if err := p.checkState(c); err != nil {
		return p, err
	}

	if p.machine, err = p.openMachine(c); err != nil {
		return p, failing(PartMachine, err)
	}
	if p.settingsCheck.own.Machine, err = c.kindOf(p.machine); err != nil {
		return p, err
	}
	if err := p.checkRestoredKind(c); err != nil {
		return p, err
	}
	if p.snapshots, err = p.openSnapshots(c); err != nil {
		return p, failing(PartSnapshots, err)
	}
	if p.gate, err = openGate(c); err != nil {
		return p, failing(PartPeers, err)
	}

	p.gate.watch = p.watch
	if p.transport, err = p.newTransport(c); err != nil || p.dirLock == nil {
		return p, err
	}
	return p, failing(PartLog, p.dirLock.SetCluster(p.cluster)) // last, so a failed start stores nothing
}

// fs returns the file system of the log, the state machine and the snapshots.
func (p *parts) fs() *hookfs.FS {
	if p.faults != nil {
		return p.watch.Over(p.faults)
	}
	if p.files != nil {
		return p.watch.Over(p.files)
	}
	return p.watch.Over(pebble.SystemFS())
}

func (p *parts) openLog(c Config) error {
	o := storage.Options{
		Dir:           c.DataDir,
		Cluster:       c.Cluster,
		Node:          c.Node,
		Sync:          c.Sync,
		AdoptCopied:   c.AdoptCopiedDir,
		WALPrimeBytes: c.WALPrimeBytes,
		Logger:        c.Logger,
		Telemetry:     c.telemetry,
		Procs:         c.procs,
	}

	fs := p.fs()
	check := func() error { // runs once the directory is locked
		if err := p.checkFormats(o.Dir); err != nil || p.files == nil || c.LogStorage == StorageMem {
			return err
		}
		return p.files.Watch(o.Dir, storage.LogDir(o.Dir), storage.MachineDir(o.Dir))
	}

	switch c.LogStorage {
	case StoragePebble:
		c.fitLog(&o)
		log, err := pebble.OpenAfter(o, fs, check)
		if err != nil {
			return err
		}
		p.log, p.dirLock = log, log.Claim()

	case StorageSegments:
		c.fitLog(&o)
		log, err := segments.OpenAfter(o, fs, check)
		if err != nil {
			return err
		}
		p.log, p.dirLock = log, log.Claim()

	case StorageMem:
		claim, err := storage.NewClaimAfter(o, func() error { return cmp.Or(logmem.CheckDir(o.Dir), check()) })
		if err != nil {
			return err
		}
		p.claim, p.adoptions = claim, claim.Adoptions()
		p.incarnationID = storage.IncarnationID{Incarnation: claim.Incarnation()}
		log, err := logmem.New(logmem.Options{})
		if err != nil {
			return err
		}
		p.log = log
		return nil

	default:
		return fmt.Errorf("log_storage: %q is not known", c.LogStorage)
	}

	p.incarnationID, p.adoptions = p.dirLock.IncarnationID(), p.dirLock.Adoptions()
	return nil
}

// checkFormats checks the format versions of the state machine and the snapshots before anything is written, so that
// files of another version stay untouched. The log checks the remaining files.
func (p *parts) checkFormats(dir string) error {
	machine := kv.Options{Dir: storage.MachineDir(dir), FS: p.fs()}
	snapshots := snapshot.Options{Dir: storage.SnapshotDir(dir), FS: p.fs()}
	if err := cmp.Or(kv.CheckFormats(machine), statemachine.CheckFormat(storage.OwnMachineDir(dir))); err != nil {
		return err
	}
	return snapshot.CheckFormats(snapshots, kv.CheckStreamFormat)
}

// stateCacheFlushes is the size of the write-back cache in units of kv.Options.MemTableBytes.
const stateCacheFlushes = 4

// openMachine opens the state machine. If the log is durable, the state machine must be durable too, because compaction
// discards applied entries. With an in-memory log, both start empty.
func (p *parts) openMachine(c Config) (machine, error) {
	if c.OpenMachine != nil {
		return c.openOwnMachine()
	}

	durable := c.LogStorage != StorageMem
	dir := storage.MachineDir(c.DataDir)
	o := kv.Options{Dir: dir, Logger: c.Logger, Telemetry: c.telemetry}
	memory := kv.MemOptions{Dir: dir}
	o.Procs = c.procs
	o.MemTableBytes = int(c.StateCacheBytes / stateCacheFlushes)
	o.CacheBytes = int(c.BlockCacheBytes)
	o.KeepFreeBytes = uint64(max(0, int64(c.DiskReserve))) / reclaimKeepsPart
	o.FS, memory.FS = p.fs(), p.fs()

	switch c.Machine {
	case MachinePebble:
		m, err := kv.OpenPebble(o)
		return opened(m, err)
	case MachineMem:
		if durable {
			m, err := kv.OpenMem(memory)
			return opened(m, err)
		}
		return kv.NewMem(), nil
	case MachineNull:
		if durable {
			m, err := kv.OpenNull(memory)
			return opened(m, err)
		}
		return kv.NewNull(), nil
	}

	return nil, fmt.Errorf("machine: %q is not known", c.Machine)
}

// opened converts the result of a constructor, without wrapping a nil pointer in the interface.
func opened[M machine](m M, err error) (machine, error) {
	if err != nil {
		return nil, fmt.Errorf("open state machine: %w", err)
	}
	return m, nil
}

// openSnapshots opens the snapshot directory. A received snapshot is valid only together with its log, so it is deleted
// if the log is in memory.
func (p *parts) openSnapshots(c Config) (replica.Snapshots, error) {
	dir := storage.SnapshotDir(c.DataDir)
	if c.LogStorage == StorageMem {
		if err := os.RemoveAll(dir); err != nil {
			return nil, fmt.Errorf("remove snapshots: %w", err)
		}
	}
	snapshots, err := snapshot.Open(snapshot.Options{Dir: dir, Stager: stagerOf(p.machine), Logger: c.Logger, FS: p.fs()})
	if err != nil {
		return nil, err
	}
	return snapshots, nil
}

// admit implements transport.Options.Admit. It records nothing about a node of another cluster, and records a peer's
// settings only after the gate has verified its identity.
func (p *parts) admit(by transport.Handshake) error {
	own := p.settingsCheck.now().ClusterID
	p.claims.check(by, own)
	if err := p.admitAcrossRestore(by); err != nil {
		return err
	}
	if err := p.settingsCheck.compare(by); err != nil {
		return err
	}
	if err := p.gate.admitHandshake(by); err != nil {
		return err
	}

	if !by.Proposed || (own != 0 && own == by.ClusterID) { // a learner with a new address may send only handshakes
		p.settingsCheck.noteAddresses(by, p.gate.member(by.Node))
	}
	if by.Proposed { // the peer may still refuse this node
		return nil
	}
	return p.settingsCheck.note(by, p.gate.member(by.Node))
}

// openIdentity loads the node's certificate, if any port needs it.
func (p *parts) openIdentity(c Config) error {
	if !transportkind.Named(c.Transport).Encrypted && !slices.ContainsFunc(c.ports(), portSecurity.usesIdentity) {
		return nil
	}

	id, err := identity.Open(identity.Options{Files: identity.FilesIn(c.TLSDir, c.Node), Logger: c.Logger})
	if refused, ok := errors.AsType[*identity.Error](err); ok && refused.Reason == identity.ReasonMalformed {
		err = fmt.Errorf("%w; this node needs the URI %v among its subject alternative names (an ordinary server "+
			"certificate belongs in client_cert_file or admin_cert_file)", err, identity.PeerName(c.Cluster, c.Node))
	}
	if err != nil {
		return ConfigError{fmt.Errorf("tls_dir: %w", err)}
	}

	p.identity = id
	return nil
}

func (p *parts) newTransport(c Config) (PeerTransport, error) {
	if c.Transport == TransportMem {
		return c.PeerTransport, nil
	}

	o := c.transportOptions()
	o.Incarnation = p.incarnationID.Incarnation
	o.Nonce = p.incarnationID.Nonce
	o.Previous = p.incarnationID.Previous
	o.Disk = p.incarnationID.Disk
	o.Admit = p.admit
	o.ClusterInfo = p.settingsCheck.now

	peers := c.Peers // a joining node does not know the members yet
	if initial := c.initialMembers(); !initial.IsZero() {
		peers = c.peersOf(initial, nil)
	}
	o.Peers = c.toDial(peers)
	for id := range peers {
		if given := c.Peers[id].Peer; given != "" && id != c.Node {
			o.Peers[id] = given // a bad address in the settings fails the start
		}
	}

	if transportkind.Named(c.Transport).Encrypted {
		o.Identity = p.identity
	}
	if p.identity != nil {
		if err := p.identity.OfCluster(p.settingsCheck.now().ClusterID); err != nil {
			return nil, ConfigError{fmt.Errorf("tls_dir: %w", err)}
		}
	}

	var t PeerTransport
	var err error
	if o.Faults, err = p.openLinks(c); err != nil {
		return nil, err
	}

	switch c.Transport {
	case transportkind.TCP, transportkind.TLS:
		t, err = tcp.New(o)
	case transportkind.QUIC:
		t, err = quic.New(o)
	default:
		err = fmt.Errorf("%q is not known", c.Transport)
	}
	if err != nil { // t may hold a typed nil pointer
		return nil, fmt.Errorf("open transport %s: %w", c.Transport, err)
	}

	return t, nil
}

func (p *parts) close() error {
	var errs []error
	if p.transport != nil {
		errs = append(errs, p.transport.Close())
	}
	if p.machine != nil {
		errs = append(errs, p.machine.Close())
	}
	if p.snapshots != nil {
		errs = append(errs, p.snapshots.Close())
	}
	if p.log != nil {
		errs = append(errs, p.log.Close())
	}
	return errors.Join(append(errs, p.release())...)
}

// release closes the parts that the replica does not own.
func (p *parts) release() error {
	errs := []error{p.links.Close()}
	if p.identity != nil {
		errs = append(errs, p.identity.Close())
	}
	if p.claim != nil {
		errs = append(errs, p.claim.Close())
	}
	return errors.Join(errs...)
}

// stateHash is the state machine's hash at an index.
type stateHash struct {
	index raft.Index
	sum   string
}

// stateHash hashes the whole state. It is safe for concurrent use.
func (p *parts) stateHash() (stateHash, error) {
	index, sum, err := p.machine.Hash()
	return stateHash{index: index, sum: sum.String()}, err
}
