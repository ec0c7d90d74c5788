package bench

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Bounds on the decompressed parts of a checkpoint.
const checkpointHeaderMax, checkpointRecordsMax = 1 << 20, 4 << 30

// checkpoint is the content of [result.CheckpointFile], which is gzip of one line of JSON and then the records.
type checkpoint struct {
	identity
	experiment.Checkpoint
	Budget  scenario.Duration // as in the stored scenario
	Used    time.Duration     // less than Budget after an interruption
	Changes hostinfo.Changes
	Profile bool

	Finished time.Time // as in the manifest, which ties the checkpoint to its result

	records []byte // see [experiment.Experiment.WriteRecords]
}

// identity is what all rounds of a result have in common, in addition to the scenario.
type identity struct {
	Build, Nodes string // the SHA-256 of this program, and of the one that runs the nodes
	Host         string // the SHA-256 of the host's name and machine ID
	Elsewhere    string // see Options.elsewhere
}

// elsewhere returns the SHA-256 of the nodes' hosts and of the system files, or "" if there are none. A result does not
// supply them to a resumed experiment, because they run commands.
func (o Options) elsewhere() (string, error) {
	files, err := loadSystemFiles(o.SystemFiles)
	if err != nil || len(files)+len(o.Hosts) == 0 {
		return "", err
	}
	parts := slices.Concat(o.Hosts, o.HostPrograms, []string{o.SSH, o.Kubectl})
	for _, file := range files {
		parts = append(parts, string(file.Text()))
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", parts))), nil
}

// identify returns the identity of an experiment that starts now. executable runs the nodes, or is "".
func identify(executable string) (id identity, err error) {
	own, err := program.Path()
	if err == nil {
		id.Build, err = sumOfProgram(own)
	}

	id.Nodes = id.Build
	if err == nil && executable != "" && executable != own {
		id.Nodes, err = sumOfProgram(executable)
	}
	if err != nil {
		return identity{}, fmt.Errorf("hash the executable: %w", err)
	}

	name, _ := os.Hostname()                     // either may be unknown
	machine, _ := os.ReadFile("/etc/machine-id") // Linux only
	id.Host = fmt.Sprintf("%x", sha256.Sum256(append(machine, name...)))
	return id, nil
}

// resumable reports whether the result and the identity determine the experiment. They do not if it measures running
// servers, runs on a load host, or if secrets were removed from its scenario, whose text is given.
func (b *bench) resumable(text []byte) bool {
	stored, _ := os.ReadFile(filepath.Join(b.Dir, result.ScenarioFile))
	return b.Pairs != nil && b.opts.clientsOn == "" && b.opts.Service == nil && bytes.Equal(stored, text)
}

// unrepairable reports whether a summary has a failure that more rounds cannot remove.
func unrepairable(s result.Summary) bool {
	return slices.ContainsFunc(s.Findings, func(f result.Finding) bool {
		return f.Severity == result.SeverityUnsafe || f.Severity == result.SeverityInvalid
	})
}

// writeCheckpoint stores the last complete round, if more rounds can improve the result.
func (b *bench) writeCheckpoint(s result.Summary) error {
	last := b.Last
	if b.identity == (identity{}) || last == nil || len(last.Next) == 0 || last.Rounds >= scenario.RunsMax ||
		unrepairable(s) {
		return nil
	}

	c := checkpoint{
		identity:   b.identity,
		Checkpoint: *last,
		Budget:     b.Scenario.Budget,
		Used:       time.Duration(b.Scenario.Budget),
		Changes:    b.changes,
		Profile:    b.Profile,
		Finished:   b.manifest.Finished,
	}

	if b.rewound {
		c.Used -= min(c.Used, max(0, b.Deadline-b.Clock.Now()).Truncate(time.Second))
	}

	var data bytes.Buffer
	zip := gzip.NewWriter(&data)
	if err := errors.Join(json.NewEncoder(zip).Encode(c), b.WriteRecords(zip), zip.Close()); err != nil {
		return fmt.Errorf("write %s: %w", result.CheckpointFile, err)
	}
	return b.Writer.WriteAttachment(result.CheckpointFile, data.Bytes())
}

// readCheckpoint reads the checkpoint of the result in dir, which finished at the given time.
func readCheckpoint(dir string, finished time.Time) (c checkpoint, err error) {
	file, err := os.Open(filepath.Join(dir, result.CheckpointFile))
	if err != nil {
		return c, err
	}
	defer file.Close()

	zip, err := gzip.NewReader(file)
	if err != nil {
		return c, err
	}

	data := bufio.NewReaderSize(zip, checkpointHeaderMax)
	header, err := data.ReadSlice('\n')
	if err == nil {
		err = json.Unmarshal(header, &c)
	}
	if err != nil {
		return c, fmt.Errorf("read the header: %w", err)
	}
	if !c.Finished.Equal(finished) {
		return c, errors.New("the file belongs to another result")
	}

	c.records, err = io.ReadAll(io.LimitReader(data, checkpointRecordsMax))
	return c, err
}
