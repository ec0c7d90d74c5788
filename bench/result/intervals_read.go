package result

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Intervals reads intervals.hlog line by line. The sequence is empty if the file is missing, and ends after an error.
func (r *Result) Intervals() iter.Seq2[Interval, error] {
	return func(yield func(Interval, error) bool) {
		file, err := os.Open(filepath.Join(r.Dir, IntervalsFile))
		if errors.Is(err, fs.ErrNotExist) {
			return
		}
		if err != nil {
			yield(Interval{}, err)
			return
		}
		defer file.Close()
		r.yieldIntervals(file, yield)
	}
}

// intervalLineMax is the maximum line length. It is several times the encoded size of a fully populated histogram.
const intervalLineMax = 1 << 20

// yieldIntervals parses the log without the HdrHistogram library's reader. That reader allocates all buckets (170 KB
// per interval) although only a few dozen are used, and it truncates timestamps by up to a millisecond.
func (r *Result) yieldIntervals(file io.Reader, yield func(Interval, error) bool) {
	names := map[string]string{}
	for arm := range r.arms {
		names[tagOf(arm)] = arm
	}

	lines := bufio.NewScanner(file)
	lines.Buffer(nil, intervalLineMax)
	var note *intervalNote // nil in older results
	number := 1
	for ; lines.Scan(); number++ {
		line := lines.Text()
		if strings.HasPrefix(line, "#{") {
			note = new(intervalNote)
			if json.Unmarshal([]byte(line[1:]), note) != nil || note.FromUs < 0 || note.ToUs < note.FromUs {
				yield(Interval{}, fileErrorf(IntervalsFile, number, "", "the comment does not describe an interval"))
				return
			}
		}
		if line == "" || line[0] == '#' || line[0] == '"' { // comments and the legend
			continue
		}
		i, err := parseInterval(line, note, names)
		if err != nil {
			yield(Interval{}, fileErrorf(IntervalsFile, number, "", "%w", err))
			return
		}
		if !yield(i, nil) {
			return
		}
	}

	if err := lines.Err(); err != nil {
		yield(Interval{}, fileErrorf(IntervalsFile, number, "", "%w", err))
	}
}

// parseInterval parses Tag=TAG,FROM,LENGTH,MAXIMUM,HISTOGRAM. The times are in seconds. Without a note, they are on the
// arm's clock.
func parseInterval(line string, note *intervalNote, names map[string]string) (Interval, error) {
	fields := strings.Split(line, ",")
	if len(fields) != 5 || !strings.HasPrefix(fields[0], "Tag=") {
		return Interval{}, errors.New("want a tag, two times, a maximum and a histogram")
	}

	tag := strings.TrimPrefix(fields[0], "Tag=")
	if note != nil {
		tag = strings.TrimSuffix(tag, tagSuffix(note.Phase))
	}
	i, err := parseTag(tag, names)
	if err != nil {
		return Interval{}, err
	}

	from, err := time.ParseDuration(fields[1] + "s")
	if err != nil {
		return Interval{}, err
	}

	length, err := time.ParseDuration(fields[2] + "s")
	if err != nil {
		return Interval{}, err
	}
	if length < 0 {
		return Interval{}, fmt.Errorf("it lasts %v", length)
	}

	i.From = from
	i.To = from + length
	if note != nil {
		i.Run, i.Phase, i.Step = note.Run, note.Phase, note.Step
		i.From, i.To = time.Duration(note.FromUs)*time.Microsecond, time.Duration(note.ToUs)*time.Microsecond
		i.UnixOffset = from - i.From
		i.Gaps = length.Round(time.Millisecond) - (i.To - i.From)
	}
	i.Histogram, err = hdrhistogram.DecodePacked([]byte(fields[4]))
	return i, err
}

// parseTag parses ARM/OUTCOME/OPERATION. ARM may contain slashes.
func parseTag(tag string, names map[string]string) (Interval, error) {
	parts := strings.Split(tag, "/")
	if len(parts) < 3 {
		return Interval{}, fmt.Errorf("the tag %q is not ARM/OUTCOME/OPERATION", tag)
	}
	n := len(parts)
	arm, ok := names[strings.Join(parts[:n-2], "/")]
	if !ok {
		return Interval{}, fmt.Errorf("the summary has no arm for the tag %q", tag)
	}
	return Interval{Arm: arm, Outcome: parts[n-2], Kind: parts[n-1]}, nil
}
