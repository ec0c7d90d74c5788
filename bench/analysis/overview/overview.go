package overview

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/textfile"
)

// Name is the name of the command, and the suffix of its default directory.
const Name = "overview"

// The parts of an overview, which are the benchmarks that it summarizes. Each is named after its built-in scenario.
const (
	Latency    = "latency"   // absent from the overviews of earlier releases
	Sustained  = "sustained" // likewise
	Capacity   = "capacity"  // likewise
	Standard   = "standard"
	Throughput = "throughput" // only from a scenario file, and in the overviews of earlier releases
	Batching   = "batching-pipelining"
	Loaded     = "failover-loaded"
	Regions    = "regions"     // only for a deployment
	RegionLoss = "region-loss" // likewise
)

// The questions that an overview answers.
const (
	QuestionCompared   = "Which is better, and by how much?"
	QuestionSystems    = "What was measured, and under which conditions?"
	QuestionLatency    = "How long does a commit take, and where does the time go?"
	QuestionThroughput = "How much does it sustain?"
	QuestionBatching   = "What do batching and pipelining buy?"
	QuestionFailover   = "What does a leader failure cost?"
	QuestionTransport  = "Which transport?"
	QuestionLeader     = "Where should the leader be?"
	QuestionRegionLoss = "What does the loss of each region cost?"
	QuestionSettings   = "Which settings do the nodes need?"
)

// Parts returns the parts in the order in which they run.
func Parts() []string {
	return []string{Latency, Batching, Standard, Regions, RegionLoss, Sustained, Capacity, Throughput, Loaded}
}

// BuiltInParts returns the parts that run without a scenario file.
func BuiltInParts() []string {
	return []string{Latency, Batching, Standard, Sustained, Capacity, Loaded}
}

// DeploymentParts returns the parts that run instead if the user's file describes a network.
func DeploymentParts() []string { return []string{Latency, Standard, Regions, RegionLoss} }

// File is the name of the index.
const File = "overview.json"

const schema = "raftmark.overview/1"

// Index is the content of overview.json.
type Index struct {
	// Published is set in the copy that publish wrote into a site, and never in an original.
	Published bool   `json:"published,omitempty"`
	Schema    string `json:"schema"`
	// Parts maps each part to the name of its result directory. The directory does not exist if the part did not run.
	Parts map[string]string `json:"parts"`
	// Omitted maps each part that cannot apply to the settings to a sentence that says why.
	Omitted map[string]string `json:"omitted,omitempty"`
	// Sized maps each part whose defaults were too low for the network or the disk to a sentence that says what it got.
	Sized map[string]string `json:"sized,omitempty"`
	// Compared is the axis whose values the overview compares, if any.
	Compared string `json:"compared,omitempty"`
	// Description is that of the user's file, if one applies to all parts.
	Description string `json:"description,omitempty"`
	// Deployment is set if that file describes a network.
	Deployment *Deployment `json:"deployment,omitempty"`
}

// Deployment holds an overview's choices for the user's network.
type Deployment struct {
	// Advice has a sentence for each choice that was made before the measurement, or that could not be made.
	Advice []string `json:"advice,omitempty"`
	// Replaced lists the parts that come from their own files, and so do not measure the deployment.
	Replaced []string `json:"replaced,omitempty"`
	// Chosen is the value of the compared axis that the later parts have, such as "stack=tls/bbr".
	Chosen string `json:"chosen,omitempty"`
	// NodeFile has the measured settings, as a part of a node's configuration file. It is absent for other systems, and if
	// those settings did not carry the load.
	NodeFile string `json:"node_file,omitempty"`
}

// Listed returns the parts that the overview consists of.
func (x Index) Listed() []string {
	return slices.DeleteFunc(Parts(), func(part string) bool {
		required := x.Deployment == nil && slices.Contains([]string{Batching, Standard, Loaded}, part)
		return x.Parts[part] == "" && (!required || x.Omitted[part] != "")
	})
}

// SearchIsHeadline reports whether the overview has the method of 0.5.0 and earlier, in which the part [Throughput] has
// the place of [Sustained].
func (x Index) SearchIsHeadline() bool {
	return x.Deployment == nil && x.Parts[Sustained] == "" && x.Omitted[Sustained] == ""
}

// Is reports whether dir is an overview directory. A result directory never is, even if the user has put a file named
// overview.json in it.
func Is(dir string) bool {
	if _, err := os.Stat(filepath.Join(dir, result.SummaryFile)); err == nil {
		return false
	}
	_, err := os.Stat(filepath.Join(dir, File))
	return err == nil
}

// Write creates dir and writes the index to it.
func (x Index) Write(dir string) error {
	x.Schema = schema
	data, _ := json.MarshalIndent(x, "", "  ") // encoding strings cannot fail
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, File), append(data, '\n'), atomicfile.Options{})
}

// Read reads and validates the index in dir.
func Read(dir string) (Index, error) {
	var x Index
	file := filepath.Join(dir, File)
	data, err := textfile.Read(file)
	if err != nil {
		return x, err
	}
	if err := json.Unmarshal(data, &x); err != nil {
		return x, fmt.Errorf("%s: %w", file, err)
	}

	if x.Schema != schema {
		return x, fmt.Errorf("%s: schema %q: must be %s", file, x.Schema, schema)
	}

	for _, part := range x.Listed() {
		if name := x.Parts[part]; !filepath.IsLocal(name) || name != filepath.Base(name) || name == "." {
			return x, fmt.Errorf("%s: parts.%s %q: must be the name of a directory, without a path", file, part, name)
		}
	}
	return x, nil
}

// Find returns the directory of a part, relative to the overview's directory dir, or "" if it does not exist. Symbolic
// links are ignored, because rendering a report writes into that directory.
func (x Index) Find(dir, part string) string {
	if x.Parts[part] == "" {
		return ""
	}
	for _, path := range []string{x.Parts[part], filepath.Join("..", x.Parts[part])} {
		if info, err := os.Lstat(filepath.Join(dir, path)); err == nil && info.IsDir() {
			return path
		}
	}
	return ""
}
