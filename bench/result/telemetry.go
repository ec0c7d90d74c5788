package result

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
)

// TelemetryFile holds the measurements from which raftmark explain and the report derive their diagnosis.
const TelemetryFile = "telemetry.json.gz"

// CheckpointFile holds the records from which the same build adds rounds to a result. Its format is private.
const CheckpointFile = "checkpoint.gz"

// ProfileSuffix is the suffix of the nodes' CPU profiles.
const ProfileSuffix = ".pprof"

// WriteAttachment writes TelemetryFile, CheckpointFile or a profile, whose content this package does not interpret.
func (w *Writer) WriteAttachment(name string, data []byte) error {
	profile := strings.HasSuffix(name, ProfileSuffix) && name == filepath.Base(name)
	if name != TelemetryFile && name != CheckpointFile && !profile {
		return fmt.Errorf("write %q: want %s, %s or *%s", name, TelemetryFile, CheckpointFile, ProfileSuffix)
	}
	return w.write(name, func(out io.Writer) error {
		_, err := out.Write(data)
		return err
	})
}

// FollowerStages reads stages_followers.csv. A result without the file has no rows.
func (r *Result) FollowerStages() ([]FollowerStageRow, error) {
	data, err := ReadFile(filepath.Join(r.Dir, FollowersFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return decodeCSV[FollowerStageRow](FollowersFile, bytes.NewReader(data))
}
