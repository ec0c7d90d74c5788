package advise

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Pause is a class of process pauses, such as those caused by the scheduler, garbage collection or a VM migration.
type Pause struct {
	Length time.Duration
	Every  time.Duration // mean interval, per host
}

// Pauses describes the pauses that occur on a host.
type Pauses struct {
	Classes []Pause
	Source  string // origin of the numbers, for display
}

// The presets for a quiet and a busy host. Both are assumptions, not measurements.
const (
	quietHost = "10ms/1m,50ms/1h,100ms/12h,500ms/168h"
	busyHost  = "20ms/5s,50ms/30s,130ms/2m,250ms/30m,1s/48h"
)

// Limits of a pause specification.
const (
	pauseClassesMax = 20
	pauseMax        = time.Minute
)

// ParsePauses reads "quiet", "busy", or a list such as "50ms/1m,200ms/1h": 50 ms once per minute, 200 ms once per hour.
func ParsePauses(text string) (Pauses, error) {
	p := Pauses{Source: "given by --pauses"}
	list := text
	switch strings.ToLower(text) {
	case "quiet":
		p.Source = "assumed, for a quiet host"
		list = quietHost
	case "busy":
		p.Source = "assumed, for a busy shared host"
		list = busyHost
	}

	for part := range strings.SplitSeq(list, ",") {
		lengthText, everyText, _ := strings.Cut(strings.TrimSpace(part), "/")
		length, lengthErr := time.ParseDuration(lengthText)
		every, everyErr := time.ParseDuration(everyText)
		if lengthErr != nil || everyErr != nil || length < time.Millisecond || length > pauseMax || every < length {
			return Pauses{}, fmt.Errorf("--pauses: %.40q, want quiet, busy, or a list of LENGTH/INTERVAL such as "+
				"50ms/1m,200ms/1h, with a length of 1ms to 1m that is at most the interval", part)
		}
		p.Classes = append(p.Classes, Pause{Length: length, Every: every})
	}

	if len(p.Classes) > pauseClassesMax {
		return Pauses{}, fmt.Errorf("--pauses: %d items, want at most %d", len(p.Classes), pauseClassesMax)
	}
	return p, nil
}

// String formats the pause classes in the syntax of ParsePauses.
func (p Pauses) String() string {
	parts := make([]string, len(p.Classes))
	for i, c := range p.Classes {
		parts[i] = short(c.Length) + "/" + short(c.Every)
	}
	return strings.Join(parts, ",")
}

// short formats a duration as 1h instead of 1h0m0s.
func short(d time.Duration) string {
	return strings.Replace(strings.Replace(d.String(), "m0s", "m", 1), "h0m", "h", 1)
}

// Limits for MeasurePauses.
const (
	MeasureMin = time.Second
	MeasureMax = 7 * 24 * time.Hour
	// pauseMin is a node's tick interval. Shorter pauses are ignored, because they cannot cause a missed tick.
	pauseMin = 5 * time.Millisecond
)

// MeasurePauses measures how late this process wakes from 1 ms sleeps, over the given duration. Rare pauses may not
// occur in that time, so the result also includes the assumed pause classes whose mean interval is longer.
func MeasurePauses(ctx context.Context, length time.Duration, assumed Pauses) (Pauses, error) {
	var h pauseHistogram
	for last, end := time.Now(), time.Now().Add(length); last.Before(end); {
		if ctx.Err() != nil {
			return Pauses{}, context.Cause(ctx)
		}
		time.Sleep(time.Millisecond)
		now := time.Now()
		h.add(now.Sub(last) - time.Millisecond)
		last = now
	}
	return h.pauses(length, assumed), nil
}

// pauseHistogram counts pauses in buckets whose bounds double, from pauseMin to pauseMax.
type pauseHistogram [14]struct {
	count   int
	longest time.Duration
}

func (h *pauseHistogram) add(pause time.Duration) {
	if pause < pauseMin {
		return
	}
	i := 0
	for i < len(h)-1 && pause >= pauseMin<<(i+1) {
		i++
	}
	h[i].count++
	h[i].longest = max(h[i].longest, min(pause, pauseMax).Round(time.Millisecond))
}

// pauses returns one pause class per nonempty bucket, using the longest pause in the bucket as its length.
func (h *pauseHistogram) pauses(length time.Duration, assumed Pauses) Pauses {
	var p Pauses
	count := 0
	for _, b := range h {
		if b.count > 0 {
			every := (length / time.Duration(b.count)).Round(time.Millisecond)
			p.Classes = append(p.Classes, Pause{Length: b.longest, Every: max(every, b.longest)})
			count += b.count
		}
	}

	p.Source = fmt.Sprintf("measured on this host: %d of %v or more in %s", count, pauseMin, short(length))
	rare := slices.DeleteFunc(slices.Clone(assumed.Classes), func(c Pause) bool { return c.Every <= length })
	if len(rare) > 0 {
		p.Classes = append(p.Classes, rare...)
		p.Source += "; the rarer ones are " + assumed.Source
	}
	return p
}
