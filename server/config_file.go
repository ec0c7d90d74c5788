package server

import (
	"fmt"

	"github.com/raftmark/raftmark/internal/textfile"
)

// configFileVersion is the newest supported version of the configuration file; see package textfile.
const configFileVersion = 1

// configFile is the schema of a configuration file.
type configFile struct {
	Version int `yaml:"version,omitempty"`
	Config  `yaml:",inline"`
}

// ReadConfig reads a configuration file. An unknown key is an error. It neither sets defaults nor validates; [Start]
// does both.
func ReadConfig(name string) (Config, error) {
	data, err := textfile.Read(name)
	if err != nil {
		return Config{}, fmt.Errorf("read configuration: %w", err)
	}
	c, err := ParseConfig(data)
	if err != nil {
		return Config{}, fmt.Errorf("configuration %s: %w", name, err)
	}
	return c, nil
}

// ParseConfig parses the text of a configuration file.
func ParseConfig(data []byte) (Config, error) {
	var c configFile
	_, err := textfile.Load(data, configFileVersion, &c)
	if line := textfile.ErrorLine(err); line > 0 {
		return Config{}, fmt.Errorf("line %d: %w", line, err)
	}
	if err != nil {
		return Config{}, err
	}
	return c.Config, nil
}

// Encode returns the configuration as the text of a configuration file.
func (c Config) Encode() ([]byte, error) { return textfile.Format(c) }
