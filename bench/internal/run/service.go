package run

// serviceKeys prefixes all keys written to a service, so that its operator can identify them. Each run adds a fresh
// prefix, because the service still holds the keys of earlier runs.
const serviceKeys = "raftmark:"

// keysNote describes the prefix of the keys that remain on a service.
func (m *Measurement) keysNote() string {
	if m.keys == "" {
		return ""
	}
	return "; its keys begin with " + m.keys
}
