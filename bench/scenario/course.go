package scenario

import "time"

// The kinds of operational scenario.
const (
	// CourseMembers grows a cluster from 3 to 5 nodes, and then shrinks it to 3 new nodes, removing the leader.
	CourseMembers = "members"
	// CourseSnapshot stops a follower until the log is compacted past it, so that it must catch up from a snapshot.
	CourseSnapshot = "snapshot-catch-up"
	// CourseRestart repeatedly kills and immediately restarts one follower, with a log of a given length.
	CourseRestart = "restart-time"
)

func courseKind() Kind {
	return Kind{
		Section:    SectionCourse,
		Steady:     true,
		replicates: true,
		clientPort: true,
		selected:   func(s Scenario) bool { return s.Course != nil },
		defaults:   func(s *Scenario) { s.Course = new(DefaultCourse()) },
		validate:   Scenario.validateCourse,
		planned:    Scenario.plannedCourse,
		ignores:    Scenario.courseIgnores,
	}
}

func (s Scenario) courseIgnores() []effectRule {
	return []effectRule{
		noLagTolerance(),
		{s.Course.Kind != CourseRestart, "only the course " + CourseRestart + " repeats a restart", "course.restarts"},
		{s.Course.Backlog.Entries == 0, "course.backlog.entries is 0",
			"course.backlog.clients course.backlog.payload course.backlog.keys"},
	}
}

// Course configures an operational scenario: a fixed sequence of steps. The preceding steady phase serves as the
// control.
type Course struct {
	Kind     string   `yaml:"kind" choice:"members,snapshot-catch-up,restart-time"`
	Pause    Duration `yaml:"pause"`
	After    Duration `yaml:"after"`
	StepMax  Duration `yaml:"step_max"`
	Backlog  Backlog  `yaml:"backlog,omitempty"`
	Restarts int      `yaml:"restarts,omitempty"`
}

// Backlog configures bulk writes that run concurrently with the load, as fast as the cluster accepts them.
type Backlog struct {
	Entries int  `yaml:"entries"`
	Clients int  `yaml:"clients"`
	Payload Size `yaml:"payload"`
	Keys    int  `yaml:"keys"`
}

// DefaultCourse returns the defaults of the course section.
func DefaultCourse() Course {
	const second = Duration(time.Second)
	return Course{
		Pause:    4 * second,
		After:    10 * second,
		StepMax:  120 * second,
		Backlog:  Backlog{Entries: 1_000_000, Clients: 512, Payload: 64, Keys: 200_000},
		Restarts: 5,
	}
}

// UnmarshalYAML decodes the section. Absent keys keep their defaults.
func (c *Course) UnmarshalYAML(unmarshal func(any) error) error {
	type plain Course
	*c = DefaultCourse()
	return unmarshal((*plain)(c))
}

// Limits on the Backlog settings.
const (
	BacklogEntriesMax = 4_000_000
	BacklogClientsMax = 1 << 13
	backlogKeysMax    = 4_000_000
	restartsMax       = 100
)

// membersSteps is the number of pauses between the steps of CourseMembers.
const membersSteps = 5

func (s Scenario) validateCourse(f *fieldErrors) {
	c := s.Course
	f.oneOf("course.kind", c.Kind, CourseMembers, CourseSnapshot, CourseRestart)
	f.need(c.Restarts >= 1 && c.Restarts <= restartsMax, "course.restarts", c.Restarts, "1 to %d", restartsMax)
	f.need(s.Closed == nil, "closed", "set", "left out with a course")
	f.need(len(s.Faults) == 0, "faults", len(s.Faults), "empty with a course")
	f.need(s.Log != "mem", "log", quoted(s.Log), "pebble or segments with a course: nodes restart, join or leave")
	f.need(s.Machine != "null", "machine", quoted(s.Machine), "pebble or mem with a course, which verifies the data")
	f.need(c.Kind != CourseMembers || s.Nodes == 3, "nodes", s.Nodes, "3 with course members")
	f.need(s.Nodes >= 3, "nodes", s.Nodes, "3 or more with a course")
	f.need(c.Pause >= 0 && c.Pause <= phaseMax, "course.pause", c.Pause, "0s to %s", phaseMax)
	f.need(c.After >= Duration(time.Second) && c.After <= phaseMax, "course.after", c.After, "1s to %s", phaseMax)
	f.need(c.StepMax >= s.Election.Max && c.StepMax <= phaseMax, "course.step_max", c.StepMax,
		"election.max (%s) to %s", s.Election.Max, phaseMax)

	b := c.Backlog
	least := 1
	if c.Kind == CourseMembers {
		least = 0
	}

	f.need(b.Entries >= least && b.Entries <= BacklogEntriesMax, "course.backlog.entries", b.Entries, "%d to %d",
		least, BacklogEntriesMax)
	clientsMax := withinInflightBytes(BacklogClientsMax, int(b.Payload))
	f.need(b.Clients >= 1 && b.Clients <= clientsMax, "course.backlog.clients", b.Clients, "1 to %d", clientsMax)
	f.need(b.Payload >= payloadBytesMin && b.Payload <= payloadBytesMax, "course.backlog.payload", b.Payload,
		"%dB to %dB", payloadBytesMin, payloadBytesMax)
	f.need(b.Keys >= 1 && b.Keys <= backlogKeysMax, "course.backlog.keys", b.Keys, "1 to %d", backlogKeysMax)
}

func (s Scenario) plannedCourse() time.Duration {
	const stepTime = time.Second
	const perS = 10_000 // assumed write rate of the backlog
	c := s.Course
	total := s.plannedTrials() + time.Duration(c.After) + time.Duration(c.Backlog.Entries)*time.Second/perS
	switch c.Kind {
	case CourseMembers:
		total += membersSteps * (time.Duration(c.Pause) + stepTime)
	case CourseRestart:
		total += time.Duration(c.Restarts) * (time.Duration(c.Pause) + 2*stepTime)
	case CourseSnapshot:
		total += 2*time.Duration(c.Pause) + 10*stepTime
	}
	return total
}

// AddsNodes reports whether a run starts further nodes than the scenario has at first.
func AddsNodes(s Scenario) bool { return s.Course != nil && s.Course.Kind == CourseMembers }
