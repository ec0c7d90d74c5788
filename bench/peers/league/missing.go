package league

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
)

// missingFile records why a [Cell] or a whole server was not measured.
const missingFile = "missing.json"

// Missing returns the reasons why cells or whole servers could not be measured, keyed by name.
func Missing(dir string) (why map[string]string, err error) {
	text, err := os.ReadFile(filepath.Join(dir, missingFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &why)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", missingFile, err)
	}
	return why, nil
}

// NoteMissing adds the first line of each reason to missing.json, which Missing reads.
func NoteMissing(dir string, why map[string]string) error {
	all, err := Missing(dir)
	if err != nil || len(why) == 0 {
		return err
	}
	if all == nil {
		all = map[string]string{}
	}
	maps.Copy(all, why)
	for name, reason := range all {
		all[name], _, _ = strings.Cut(reason, "\n")
	}
	text, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, missingFile), append(text, '\n'), 0o644))
}
