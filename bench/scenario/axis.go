package scenario

import (
	"cmp"
	"encoding"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/internal/redact"
	"github.com/raftmark/raftmark/internal/textfile"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Arm is one combination of axis values.
type Arm struct {
	Name     string // such as "transport=tcp", with the axes in alphabetical order
	Scenario Scenario
}

// setters maps each axis key to the destination that setText decodes the axis value into.
func setters(s *Scenario) map[string]any {
	// If a section is absent, its axes write to a dummy value. Such an axis is later rejected because it has no effect.
	course := cmp.Or(s.Course, &Course{})
	closed := cmp.Or(s.Closed, &Closed{})
	search := cmp.Or(s.Saturation, &Saturation{})
	targets := map[string]any{
		"allow_volatile":  &s.AllowVolatile,
		"backlog_entries": &course.Backlog.Entries,
		"batch":           &closed.Batch,
		"durability":      durabilityAxis{s},
		"slo_p99":         &search.SLOP99,
		axisBatching:      switchAxis{&s.Raft.MessageEntriesMax},
		axisPipelining:    switchAxis{&s.Raft.InflightMessagesMax},
		axisRTT:           rttAxis{&s.Link},
		axisLoss:          (*share)(&s.Link.Loss),
		AxisRouting:       &s.Routing,
		"nodes":           &s.Nodes,
		"program":         &s.Program,
		AxisLeader:        (*string)(&s.Leader),
		AxisLostRegion:    &s.LostRegion,
		"transport":       &s.Transport,
		"client_tls":      &s.ClientTLS,
		"stack":           stackAxis{s},
		"log":             &s.Log,
		"machine":         &s.Machine,
		"sync":            &s.Sync,
		"tracing":         &s.Tracing,
		"heartbeat":       &s.Heartbeat,
		"tick":            &s.Tick,
		"election":        electionAxis{s},
		"election.min":    &s.Election.Min,
		"election.max":    &s.Election.Max,
		"rate":            &s.Load.Rate,
		"schedule":        &s.Load.Schedule,
		"payload":         &s.Load.Payload,
		"keys":            &s.Load.Keys,
		"key_dist":        &s.Load.KeyDist,
		"read_share":      (*share)(&s.Load.ReadShare),
		"max_inflight":    &s.Load.MaxInflight,
		"timeout":         &s.Load.Timeout,

		"load.preload":     &s.Load.Preload, // the prefix keeps these from hiding a variable of a system file
		axisWorkload:       workloadAxis{s},
		"load.conns":       &s.Load.Conns,
		"load.maintenance": &s.Load.Maintenance,

		"sync_delay":     &s.SyncDelay,
		"link.profile":   &s.Link.Profile,
		"link.delay":     &s.Link.Delay,
		"link.jitter":    &s.Link.Jitter,
		"link.loss":      (*share)(&s.Link.Loss),
		"link.bandwidth": &s.Link.Bandwidth,
		"link.burst":     &s.Link.Burst,
		"link.reorder":   (*share)(&s.Link.Reorder),
		"link.queue":     &s.Link.Queue,
		"host_bandwidth": &s.HostBandwidth,
		"retransmit_min": &s.RetransmitMin,

		"slow_follower":           (*share)(&s.SlowFollower),
		"disk_stall_max":          &s.DiskStallMax,
		"disk_delay":              &s.DiskDelay,
		"adaptive_timeout":        &s.Raft.AdaptiveTimeout,
		"adaptive_window":         &s.Raft.AdaptiveWindow,
		"system":                  &s.System,
		"disconnect_hints":        &s.Raft.DisconnectHints,
		"message_entries_max":     &s.Raft.MessageEntriesMax,
		"uncommitted_entries_max": &s.Raft.UncommittedEntriesMax,
		"inflight_messages_max":   &s.Raft.InflightMessagesMax,
		"inflight_bytes_max":      &s.Raft.InflightBytesMax,
		"message_bytes_max":       &s.Raft.MessageBytesMax,
		"snapshot_log_entries":    &s.Raft.SnapshotLogEntries,
		"snapshot_log_bytes":      &s.Raft.SnapshotLogBytes,
		"snapshot_inflight_bytes": &s.Raft.SnapshotInflightBytes,
	}

	for _, setting := range transportkind.Settings(&s.Tuning) {
		targets[setting.Key] = setting.Value.Addr().Interface()
	}
	return targets
}

// AxisKeys returns the names of all axes, sorted. Node settings without an axis of their own can be varied as
// "node.KEY".
func AxisKeys() []string { return slices.Sorted(maps.Keys(setters(&Scenario{}))) }

// Set parses text and assigns it to the field that the axis key controls. Set("payload", "256B") also sets the payload
// of a closed loop, or the message size of a transport benchmark.
func (s *Scenario) Set(key, text string) error {
	if name, ok := Variable(*s, key); ok {
		s.Vars = maps.Clone(s.Vars)
		if s.Vars == nil {
			s.Vars = map[string]string{}
		}
		s.Vars[name] = text
		return nil
	}

	if setting, ok := strings.CutPrefix(key, "node."); ok {
		s.Node = maps.Clone(s.Node)
		if s.Node == nil {
			s.Node = map[string]string{}
		}
		s.Node[setting] = nodeSpelling(setting, text)
		return nil
	}

	target, ok := setters(s)[key]
	if !ok {
		return unknownAxis(key)
	}

	if n, isInt := target.(*int); isInt && textfile.CountsBytes(key) {
		target = (*byteCount)(n)
	}
	if err := setText(target, text); err != nil {
		return &FieldError{Field: "axes." + key, Value: quoted(text), Bound: err.Error()}
	}

	switch key {
	case "payload":
		s.Load.Sizes = ""
	case "load.preload":
		s.Load.AllowMisses = !s.Load.Preload
	case "system":
		if text == SystemWithHints && s.Stops != nil {
			s.System = SystemRaftmark
			s.Raft.DisconnectHints = new(true)
		}
	}

	s.normalizeFields()
	if key == axisRTT || key == axisLoss {
		key = sameKey(key)
	}
	if value, ok := strings.CutPrefix(key, "link."); ok && PlacementOf(*s).lab {
		s.Link.markExplicit(map[string]any{value: text})
	}
	if kind := KindOf(*s); key == "payload" && kind.payloadKey != "" {
		kind.copyPayload(s)
	}

	return nil
}

// share is a fraction that can also be written as a percentage.
type share float64

// byteCount is an integer that can also be written with a unit.
type byteCount int

func setText(target any, text string) error {
	switch t := target.(type) {
	case *string:
		*t = text
	case *bool:
		on, ok := parseSwitch(text)
		if !ok {
			return errors.New("on, off, true or false")
		}
		*t = on
	case **bool:
		*t = new(bool)
		return setText(*t, text)
	case *int:
		n, ok := quantity.Whole(text)
		if !ok || n != int64(int(n)) {
			return errors.New("a whole number")
		}
		*t = int(n)
	case *byteCount:
		n, ok := quantity.Bytes(text)
		if !ok || n != int64(int(n)) {
			return errors.New("a number of bytes such as 8MiB")
		}
		*t = byteCount(n)
	case *float64:
		n, ok := quantity.Number(text)
		if !ok {
			return errors.New("a number")
		}
		*t = n
	case *share:
		n, ok := quantity.Share(text)
		if !ok {
			return errors.New("a number such as 0.01, or a percentage such as 1%")
		}
		*t = share(n)
	case *quantity.Spread:
		if t.UnmarshalText([]byte(clean([]byte(text)))) != nil {
			return errors.New(quantity.SpreadSyntax)
		}
	case *time.Duration:
		return setText((*Duration)(t), text)
	case encoding.TextUnmarshaler:
		err := t.UnmarshalText([]byte(text))
		if syntax, ok := errors.AsType[syntaxError](err); ok {
			return errors.New(syntax.want)
		}
		return err
	}

	return nil
}

// Axis adds or replaces an axis, specified as in "transport=tcp,quic". If there is only one value, Axis sets the field
// instead.
func (s *Scenario) Axis(text string) error {
	key, list, ok := strings.Cut(text, "=")
	if !ok || list == "" {
		return fmt.Errorf("axis %q: must be key=value,value,... with a key from 'raftmark list axes'", text)
	}

	values := strings.Split(list, ",")
	trial := s.Clone()
	for i := range values {
		values[i] = strings.TrimSpace(values[i])
		if err := trial.Set(key, values[i]); err != nil {
			return err
		}
	}

	if key == "link.profile" && s.Link.Profile == "" {
		s.Link = Link{} // the old values describe a different network
	}
	if key == "durability" && !Foreign(*s) { // the class determines "log" and "sync"
		delete(s.Axes, "log")
		delete(s.Axes, "sync")
	}
	if key == "stack" && !Foreign(*s) { // the "stack" axis also sets the transport
		delete(s.Axes, "transport")
	}
	if !Foreign(*s) || key == axisRTT || key == sameKey(axisRTT) { // the other shorthands can be a file's variables
		delete(s.Axes, sameKey(key))
	}
	if len(values) == 1 {
		delete(s.Axes, key)
		return s.Set(key, values[0])
	}

	if s.Axes == nil {
		s.Axes = map[string][]string{}
	}

	s.Axes[key] = s.axisSpelling(key, values)
	return nil
}

// expand returns all combinations of the axes, without validating them. The last axis varies fastest.
func expand(s Scenario) ([]Arm, error) {
	arms := []Arm{{Scenario: s.Clone()}}
	arms[0].Scenario.Axes = nil
	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		values := s.axisSpelling(key, s.Axes[key])
		if len(values) == 0 {
			return nil, &FieldError{Field: "axes." + key, Value: "empty", Bound: "a list of one value or more"}
		}

		labels := slices.Clone(values)
		if name, ok := Variable(s, key); ok { // the name of an arm appears in every file of a result
			redactor := redact.New()
			for i, value := range values {
				labels[i] = redactor.Choice(name, value, i)
			}
		}

		var next []Arm
		for _, arm := range arms {
			for i, value := range values {
				if slices.Contains(values[:i], value) {
					return nil, &FieldError{Field: "axes." + key, Value: quoted(value), Bound: "listed once"}
				}
				varied := arm.Scenario.Clone()
				if err := varied.Set(key, value); err != nil {
					return nil, err
				}
				name := strings.TrimPrefix(arm.Name+","+key+"="+labels[i], ",")
				next = append(next, Arm{Name: name, Scenario: varied})
			}
		}

		arms = next
		if len(arms) > armsMax {
			return nil, &FieldError{Field: "axes", Value: len(arms), Bound: fmt.Sprintf("at most %d arms", armsMax)}
		}
	}

	return arms, nil
}

// Arms returns all combinations of axis values, validated and in a fixed order. Identical arms are an error. The
// parameter others is described at [Scenario.Validate].
func Arms(s Scenario, others ...string) ([]Arm, error) {
	arms, err := validArms(s, others...)
	if err != nil {
		return nil, err
	}
	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		if _, err := checkAxis(s, arms, key); err != nil {
			return nil, err
		}
	}
	return arms, nil
}

// validArms is Arms without the check for identical arms.
func validArms(s Scenario, others ...string) ([]Arm, error) {
	s = s.matchSystems(others...)
	arms, err := expand(s)
	if err != nil {
		return nil, err
	}

	if arms[0].Name == "" && s.Placement == PlacementService {
		arms[0].Name = "system=service"
	} else if arms[0].Name == "" && s.Placement == PlacementTestbed {
		arms[0].Name = "system=" + s.System
	} else if arms[0].Name == "" {
		arms[0].Name = "transport=" + s.Transport
	}

	for _, arm := range arms {
		if !Foreign(s) && strings.Contains(arm.Name, "durability=mem") && arm.Scenario.Log != server.StorageMem {
			return nil, &FieldError{Field: "axes.log", Value: quoted(arm.Scenario.Log), Bound: "left out with durability mem"}
		}
		if err := arm.Scenario.Validate(others...); err != nil {
			return nil, fmt.Errorf("arm %s: %w", arm.Name, err)
		}
	}

	if s.Axes[axisRTT] != nil {
		if err := controlRTT(arms); err != nil {
			return nil, err
		}
	}

	for i, arm := range arms {
		arms[i].Scenario = arm.Scenario.paced()
	}
	return arms, nil
}

// electionAxis sets all election timings from one value, so that they can vary together. "150ms..300ms/75ms" gives the
// minimum timeout, the maximum timeout and the heartbeat interval.
type electionAxis struct{ scenario *Scenario }

// UnmarshalText implements encoding.TextUnmarshaler.
func (t electionAxis) UnmarshalText(text []byte) error {
	wrong := syntaxError{string(text), "MIN..MAX/HEARTBEAT, such as 150ms..300ms/75ms"}
	bounds, heartbeat, ok := strings.Cut(string(text), "/")
	if !ok {
		return wrong
	}

	low, high, ok := strings.Cut(bounds, "..")
	if !ok {
		return wrong
	}

	var least, most, beat Duration
	for _, part := range []struct {
		into *Duration
		text string
	}{{&least, low}, {&most, high}, {&beat, heartbeat}} {
		if err := part.into.UnmarshalText([]byte(part.text)); err != nil {
			return wrong
		}
	}

	t.scenario.Election = Election{Min: least, Max: most}
	t.scenario.Heartbeat = beat
	return nil
}

// durabilityAxis sets the keys "log" and "sync" from a durability class: fsync, none or mem.
type durabilityAxis struct{ scenario *Scenario }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d durabilityAxis) UnmarshalText(text []byte) error {
	onDisk := d.scenario.Log
	if onDisk == server.StorageMem {
		onDisk = server.StoragePebble
	}

	switch result.Durability(strings.ToLower(string(text))) {
	case result.DurabilityFsync:
		d.scenario.Log, d.scenario.Sync = onDisk, string(storage.SyncFsync)
	case result.DurabilityNone:
		d.scenario.Log, d.scenario.Sync = onDisk, string(storage.SyncNone)
	case result.DurabilityMem:
		d.scenario.Log, d.scenario.Sync = server.StorageMem, string(storage.SyncFsync)
	default:
		return syntaxError{string(text), "fsync, none or mem"}
	}

	return nil
}
