package localcluster

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage/mem"
)

// SettingsFile holds the settings that all nodes of a local cluster share, in the format of a node's configuration
// file. Unlike StateFile, it outlives the process.
const SettingsFile = "settings.yaml"

// ReadSettings returns the saved settings of the cluster in dir, and the file that they came from. The file name is
// empty if no node has data. A directory from an earlier release has no SettingsFile, so the configuration file of a
// member is read instead.
func ReadSettings(dir string) (c server.Config, file string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return c, "", fmt.Errorf("read the cluster directory: %w", err)
	}

	for _, entry := range entries {
		node := filepath.Join(dir, entry.Name())
		isNode, _ := filepath.Match("node-*", entry.Name()) // the pattern is valid
		// The configuration of a removed node is not updated any more.
		if isNode && exists(node, "data") && (file == "" || !exists(node, "REMOVED")) {
			file = filepath.Join(node, "node.yaml")
		}
	}

	if file == "" {
		return c, "", nil
	}
	if exists(dir, SettingsFile) {
		file = filepath.Join(dir, SettingsFile)
	}

	c, err = server.ReadConfig(file)
	return shared(c), file, err
}

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return !errors.Is(err, fs.ErrNotExist)
}

// shared returns c without its per-node settings.
func shared(c server.Config) server.Config {
	c.Node = 0
	c.DataDir = ""
	c.Peers = nil
	c.Join = false
	c.AdoptCopiedDir = false
	c.PeerListen = ""
	c.ClientListen = ""
	c.AdminListen = ""
	c.TLSDir = ""
	return c
}

// WriteSettings replaces the SettingsFile atomically and durably. The caller holds the Lock.
func WriteSettings(dir string, c server.Config) error {
	text, err := c.Encode()
	if err != nil {
		return fmt.Errorf("encode the cluster settings: %w", err)
	}
	err = atomicfile.Write(filepath.Join(dir, SettingsFile), text, atomicfile.Options{Sync: atomicfile.SyncAll})
	if err != nil {
		return fmt.Errorf("save the cluster settings: %w", err)
	}
	return nil
}

// SettingChanges returns one line per setting that differs, such as "transport: tls (was tcp)", sorted by key.
func SettingChanges(before, after server.Config) ([]string, error) {
	was, wasErr := byKey(before)
	now, nowErr := byKey(after)
	keys := slices.AppendSeq(slices.Collect(maps.Keys(was)), maps.Keys(now))
	slices.Sort(keys)
	var lines []string
	for _, key := range slices.Compact(keys) {
		if now[key] != was[key] {
			lines = append(lines, fmt.Sprintf("%s: %s (was %s)", key, cmp.Or(now[key], "default"), cmp.Or(was[key], "default")))
		}
	}
	return lines, errors.Join(wasErr, nowErr)
}

// byKey returns the values of a configuration by the keys that --set uses.
func byKey(c server.Config) (map[string]string, error) {
	var tree map[string]any
	text, err := c.Encode()
	if err == nil {
		err = yaml.Unmarshal(text, &tree)
	}

	values := map[string]string{}
	for key, value := range tree {
		section, ok := value.(map[string]any)
		if !ok {
			values[key] = fmt.Sprint(value)
		}
		for name, value := range section {
			values[key+"."+name] = fmt.Sprint(value)
		}
	}

	return values, err
}

// CheckLogStorage returns an error if the existing cluster in dir would switch between an in-memory log and a durable
// log. The logs on disk take precedence over the saved setting, which an earlier release may have overwritten.
func CheckLogStorage(dir, saved, wanted string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("read the cluster directory: %w", err)
	}

	var durable error
	for _, entry := range entries {
		if isNode, _ := filepath.Match("node-*", entry.Name()); isNode && !entry.Type().IsRegular() {
			durable = cmp.Or(durable, mem.CheckDir(filepath.Join(dir, entry.Name(), "data")))
		}
	}

	switch {
	case wanted == server.StorageMem:
		return durable
	case saved == server.StorageMem && durable == nil:
		return fmt.Errorf("log_storage: %s, but the cluster in %s was created with mem: use another directory, or "+
			"delete this one", wanted, dir)
	}
	return nil
}
