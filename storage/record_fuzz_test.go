package storage

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
)

// FuzzRecords parses arbitrary text as each metadata file of a data directory (IDENTITY, INCARNATION, PEERS and
// CLUSTER), both unchanged and with a corrected checksum. Parsing must not panic, and accepted CLUSTER and PEERS
// records must survive a round trip.
func FuzzRecords(f *testing.F) {
	for _, text := range []string{
		identityHeader + "\ncluster: c\nnode: 1\ndisk: 7\nadoptions: 0\nfile system: 1 2\nfolder: 3 4\nfile: 5 6\n",
		identityHeader2 + "\ncluster: c\nnode: 1\ndisk: 7\n", identityHeader1 + "\ncluster: c\nnode: 1\n",
		incarnationHeader + "\nincarnation: 3\nnonce: 4\nprevious: 5 6\nfile: 1 2\ndisk: 7\nlog: created\n",
		incarnationHeader2 + "\nincarnation: 3\nnonce: 4\nprevious: \nfile: 1 2\n", incarnationHeader1 + "\nincarnation: 3\n",
		peersHeader + "\n2: 7 3 4\n3: 8 9 10 forked\n4: 5\n", peersHeader1 + "\n2: 7\n3: 18446744073709551615\n",
		clusterHeader + "\nid: 0000000000000007\njoined: yes\nfounders: 0000000000000008\nquiet: 150ms\n",
		peersHeader + "\n3: 7 3 4\n2: 8 9 10\n", peersHeader + "\n2: 7 03 4\n",
	} {
		f.Add(text + checksumLine(text))
		f.Add(text)
	}

	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text string) {
		allocation.AtMost(t, 2*len(text)+allocation.Slack, func() {
			_, _, _ = parseRecord(text, []string{peersHeader})
			_, _ = parsePeerRecord(text)
			_, _ = parseMark(text)
			_, _ = parseNonces(text)
		})
		for _, content := range []string{text, withValidChecksum(text)} {
			checkRecordFiles(t, dir, content)
		}
	})
}

// withValidChecksum returns text with a valid checksum line.
func withValidChecksum(text string) string {
	body := text
	if checksumOffset := strings.LastIndex(text, "crc32c: "); checksumOffset >= 0 {
		body = text[:checksumOffset]
	}
	return body + checksumLine(body)
}

// checkRecordFiles writes content to every metadata file in dir and parses each file. It checks that accepted CLUSTER
// and PEERS records are unchanged after being written and read again.
func checkRecordFiles(t *testing.T, dir, content string) {
	for _, name := range []string{identityName, incarnationName, peersName, clusterName} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	_, _ = readIdentity(dir)
	_, _ = readIncarnation(dir)
	if c, err := readCluster(dir); err == nil {
		if err := writeCluster(dir, c); err != nil {
			t.Fatal(err)
		}
		if reread, err := readCluster(dir); err != nil || reread != c {
			t.Errorf("wrote the CLUSTER record %+v, but read back %+v (error %v)", c, reread, err)
		}
	}

	peers, err := readPeers(dir)
	if err != nil {
		return
	}
	if _, ok := peers[raft.None]; ok {
		t.Errorf("%q was accepted with node ID 0", content)
	}
	if err := writePeers(dir, peers); err != nil {
		t.Fatal(err)
	}
	if reread, err := readPeers(dir); err != nil || !reflect.DeepEqual(reread, peers) {
		t.Errorf("wrote the PEERS record %+v, but read back %+v (error %v)", peers, reread, err)
	}
}
