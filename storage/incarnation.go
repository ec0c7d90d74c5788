package storage

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

const (
	incarnationName    = "INCARNATION"
	incarnationHeader  = "raftmark-incarnation 3"
	incarnationHeader2 = "raftmark-incarnation 2" // readable old version without the disk ID and log flag
	incarnationHeader1 = "raftmark-incarnation 1" // like version 2, but also without nonces and inode

	// PreviousMax is the maximum number of earlier incarnations that an IncarnationID lists. A peer that has missed up to
	// this many restarts of the node can still detect a rollback. Each listed incarnation adds 8 bytes to the handshake.
	PreviousMax = 16
)

// IncarnationID identifies one incarnation of a node. A new incarnation starts each time that the data directory is
// claimed (opened). Peers store the IncarnationID to check that the node's next incarnation descends from it.
type IncarnationID struct {
	// Disk is the directory's random ID. It is 0 for a node without persistent storage.
	Disk uint64
	// Incarnation is the number of times that the directory has been claimed, including this claim.
	Incarnation uint64
	// Nonce is a random number that distinguishes two claims with the same incarnation number.
	Nonce uint64
	// Previous lists the nonces of at most PreviousMax earlier claims, newest first.
	Previous []uint64
}

// next returns the incarnation after l.
func (l IncarnationID) next() IncarnationID {
	n := IncarnationID{Disk: l.Disk, Incarnation: l.Incarnation + 1, Nonce: NewNonce()}
	if l.Nonce != 0 {
		n.Previous = append([]uint64{l.Nonce}, l.Previous[:min(len(l.Previous), PreviousMax-1)]...)
	}
	return n
}

// after reports whether l is, or descends from, the given incarnation of the same disk. The result known is false if
// l.Previous does not reach back far enough, in which case only the incarnation numbers were compared.
func (l IncarnationID) after(incarnation, nonce uint64) (ok, known bool) {
	switch back := l.Incarnation - incarnation; {
	case l.Incarnation < incarnation:
		return false, true
	case back == 0:
		return l.Nonce == nonce, true
	case back <= uint64(len(l.Previous)):
		return l.Previous[back-1] == nonce, true
	default:
		return true, false
	}
}

// incarnationRecord holds the contents of the INCARNATION file.
type incarnationRecord struct {
	incarnationID IncarnationID // no disk ID before version 3
	logCreated    bool          // see Claim.NoteLog
	file          mark          // the file's inode when written; zero in version 1
	old           bool          // older than version 3, so PEERS may be missing
}

// readIncarnation reads the record of the directory's latest incarnation.
func readIncarnation(dir string) (incarnationRecord, error) {
	fields := []string{"incarnation", "nonce", "previous", "file", "disk", "log"}
	r, err := readRecord(dir, incarnationName, format{incarnationHeader, fields}, format{incarnationHeader2, fields[:4]},
		format{incarnationHeader1, fields[:1]})
	if err != nil {
		return incarnationRecord{}, err
	}

	said := incarnationRecord{
		incarnationID: IncarnationID{
			Disk:        r.positive("disk"),
			Incarnation: r.positive("incarnation"),
			Nonce:       r.positive("nonce"),
			Previous:    parsed(r, "previous", parseNonces),
		},
		logCreated: r.either("log", logCreatedWord, noLogWord),
		file:       parsed(r, "file", parseMark),
		old:        r.old,
	}

	return said, r.err
}

const (
	logCreatedWord = "created"
	noLogWord      = "none"
)

func writeIncarnation(dir string, l IncarnationID, logCreated bool) error {
	logWord := noLogWord
	if logCreated {
		logWord = logCreatedWord
	}

	return writeRecordOf(dir, incarnationName, incarnationHeader, func(file *os.File) ([]field, error) {
		from, err := originOf(dir, file)
		return []field{
			{"incarnation", strconv.FormatUint(l.Incarnation, 10)},
			{"nonce", strconv.FormatUint(l.Nonce, 10)},
			{"previous", formatNonces(l.Previous)},
			{"file", from.file.String()},
			{"disk", strconv.FormatUint(l.Disk, 10)},
			{"log", logWord},
		}, err
	})
}

const noNonces = "none"

func formatNonces(nonces []uint64) string {
	if len(nonces) == 0 {
		return noNonces
	}
	var words []string
	for _, n := range nonces {
		words = append(words, strconv.FormatUint(n, 10))
	}
	return strings.Join(words, " ")
}

func parseNonces(text string) ([]uint64, error) {
	if text == noNonces {
		return nil, nil
	}

	words := strings.SplitN(text, " ", PreviousMax+1)
	if len(words) > PreviousMax {
		return nil, fmt.Errorf("found more than %d nonces: %w", PreviousMax, ErrCorrupt)
	}

	nonces := make([]uint64, len(words))
	for i, word := range words {
		var err error
		if nonces[i], err = parsePositive("nonce", word); err != nil {
			return nil, err
		}
	}
	return nonces, nil
}
