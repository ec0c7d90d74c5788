package overview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/stages"
	"github.com/raftmark/raftmark/reports/page"
)

// The stage groups that stand for a typical and a slow commit.
const (
	groupTypical = "p49 to p51"
	groupSlow    = "p99 and above"
)

// The causes into which the overview merges the stages of a commit.
const (
	queueing = iota
	fsync
	network
	apply
	untraced
	causeCount
)

// networkLabel names the time between the nodes. It includes the wait of the receiver for a CPU.
const networkLabel = "network and CPU wait"

func causes() [causeCount]drawing.Style {
	return [causeCount]drawing.Style{
		queueing: {Label: "queueing", Tint: drawing.Purple, Box: true},
		fsync:    {Label: "fsync", Tint: drawing.Orange, Box: true},
		network:  {Label: networkLabel, Tint: drawing.Sky, Box: true},
		apply:    {Label: "apply", Tint: drawing.Ink, Box: true},
		untraced: {Label: "not traced", Tint: drawing.Muted, Box: true},
	}
}

func causeOf(stage string) int {
	switch stage {
	case result.PartLeaderSync, result.PartFollowerSync, result.PartOwnDisk:
		return fsync
	case result.PartToFollower, result.PartAck:
		return network
	case result.PartApply, result.PartAnswer:
		return apply
	case result.PartNotDivided:
		return untraced
	}
	return queueing
}

// division holds the microseconds of a commit by cause.
type division [causeCount]float64

func (v division) total() (us float64) {
	for _, part := range v {
		us += part
	}
	return us
}

// largest returns the largest cause with its share, such as "fsync (52%)".
func (v division) largest() string {
	cause := slices.Index(v[:], slices.Max(v[:]))
	return fmt.Sprintf("%s (%.0f%%)", causes()[cause].Label, 100*v[cause]/v.total())
}

// divide returns the mean time by cause of the commits in a stage group. It is zero if the group has too few.
func divide(a *model.Arm, group string) (v division) {
	if i := slices.IndexFunc(a.StageGroups, func(g result.StageGroup) bool { return g.Group == group }); i >= 0 {
		for _, part := range a.StageGroups[i].Parts {
			v[causeOf(part.Name)] += part.MeanUs
		}
	}
	return v
}

// minimum returns the calibrated time of one fsync and one round trip of the arm's transport.
func (p Part) minimum(a *model.Arm) (v division) {
	c := p.Summary.Calibration
	distantClients := a.Config["client_link"] != nil || a.Config["clients"] != nil
	if a.FloorUs == nil || distantClients || c.RTTUs.P50 == nil || c.FsyncUs.P50 == nil {
		return v
	}
	if a.Durability == result.DurabilityFsync {
		delay, _ := quantity.ParseSpread(a.Settings()["sync_delay"]) // 0 if it is not set
		v[fsync] = *c.FsyncUs.P50 + float64(delay.Min.Microseconds())
	}
	v[network] = max(0, *a.FloorUs-*c.RTTUs.P50-v[fsync]) // FloorUs includes the client's round trip
	return v
}

// breakdown draws a typical and a slow commit of the first arm by cause, next to the host's minimum.
func (p Part) breakdown() page.Block {
	a, styles := p.Arms[0], causes()
	minimum := p.minimum(a)
	d := drawing.NewData("Stacked bars of the time in a commit. ", "arm", "commit", "cause", "us")
	var panel drawing.RowPanel
	for _, bar := range []struct {
		label string
		division
	}{
		{"typical commit", divide(a, groupTypical)}, {"slowest 1%", divide(a, groupSlow)},
		{"host minimum, " + format.Time(minimum.total()), minimum},
	} {
		if bar.total() <= 0 {
			continue
		}
		var lane drawing.Lane
		end := 0.0
		for cause, us := range bar.division {
			if us > 0 {
				d.Row(a.Name, bar.label, strings.Replace(styles[cause].Label, networkLabel, "network", 1), us)
				lane.AddRange(styles[cause], end, end+us)
				end += us
			}
		}
		d.Sayf("%s: %s. ", bar.label, format.Time(end))
		panel.Rows = append(panel.Rows, drawing.Row{Label: bar.label, Value: bar.largest(), Lanes: []drawing.Lane{lane}})
	}

	rows := drawing.Rows{
		X:      drawing.Axis{Label: "mean time at the leader, " + over(a), Unit: drawing.Microseconds, Count: 4},
		Panels: []drawing.RowPanel{panel},
		Lane:   26,
		Gap:    28,
		Above:  true,
	}

	return page.Figure{
		Figure: d.Figure("commit-breakdown", "Where the time of a commit goes", rows.Draw),
		Caption: "A typical commit lies between p49 and p51 of its run. Queueing is the wait for an event loop, the " +
			"window or an earlier disk write. The fsync and the network are those of the node that completed the majority; " +
			"the latter includes the transport's code and its wait for a CPU. The minimum is one fsync and one round " +
			"trip, each timed on the idle host." + stages.DisturbedNote(a),
	}
}
