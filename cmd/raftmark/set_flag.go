package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/internal/settings"
	"github.com/raftmark/raftmark/server"
)

// setFlag is --set, which overrides any setting of a node's configuration file.
type setFlag []string

func (f *setFlag) bind(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar((*[]string)(f), "set", nil,
		"KEY=VALUE: any node setting, such as client.keys_max=100 (repeatable; see docs/reference/node-settings.md)")
}

// ownFlags maps settings to the dedicated flags that must be used for them instead of --set, because other settings are
// derived from their values.
var ownFlags = map[string]string{"node": "id", "peers": "peer", "data_dir": "data-dir"}

// renamedFlags maps settings to their flags, where the two names differ by more than punctuation.
var renamedFlags = map[string]string{"machine": "state-machine", "adopt_copied_folder": "adopt-copied-dir"}

// apply writes the --set values to c.
func (f *setFlag) apply(cmd *cobra.Command, c *server.Config) error {
	seen := map[string]bool{}
	for _, text := range *f {
		key, value, ok := strings.Cut(text, "=")
		flag := cmp.Or(renamedFlags[key], strings.ReplaceAll(strings.TrimPrefix(key, "client."), "_", "-"))
		own := ownFlags[key]
		switch {
		case !ok:
			return fmt.Errorf("--set: %q, want KEY=VALUE", text)
		case seen[key]:
			return fmt.Errorf("--set: %s is given twice", key)
		case own != "" && cmd.Flags().Lookup(own) != nil && !cmd.Flags().Changed("config"):
			return fmt.Errorf("--set: %s must be set with --%s", key, own)
		case cmd.Flags().Changed(flag):
			return fmt.Errorf("--set: %s is also set by --%s", key, flag)
		}

		seen[key] = true
		if err := settings.Set(c, key, value, false); err != nil {
			return fmt.Errorf("--set: %w", err)
		}
	}

	return nil
}
