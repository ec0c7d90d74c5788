package site

import (
	"bytes"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/redact"
)

// fileFormat says where a file of a result can have names.
type fileFormat int

const (
	textFormat      fileFormat = iota // anywhere; also the format of a file that this release does not know
	jsonFormat                        // in its strings
	yamlFormat                        // anywhere
	notesFormat                       // a CSV file with a column of free text
	recordsFormat                     // a CSV file whose only free text is the name of an arm
	intervalsFormat                   // in the tag that begins each line
	profileFormat                     // in the paths of the executable and its sources
	numbersFormat                     // nowhere
)

func formatOf(name string) fileFormat {
	name = strings.TrimSuffix(name, result.PackedSuffix)
	switch extension := path.Ext(name); {
	case isHistory(name), name == result.SeriesFile, extension == result.PercentilesSuffix,
		path.Base(name) == checksumsFile, name+result.PackedSuffix == result.CheckpointFile: // reduce deletes the last
		return numbersFormat
	case extension == ".json", extension == ".jsonl":
		return jsonFormat
	case extension == ".yaml":
		return yamlFormat
	case name == result.TrialsFile, name == result.SaturationFile:
		return notesFormat
	case extension == ".csv":
		return recordsFormat
	case name == result.IntervalsFile:
		return intervalsFormat
	case extension == result.ProfileSuffix:
		return profileFormat
	}
	return textFormat
}

// isHistory reports whether a file has the operations of a run, which consist of generated keys and values.
func isHistory(name string) bool { return strings.HasPrefix(name, result.HistoryDir+"/run") }

// rewriter puts the stand-ins into the files of one result. It keeps the bytes that it need not change.
type rewriter struct {
	names    *redact.Names
	manifest *result.Manifest  // with stand-ins in its hosts and flags; nil if they need none
	arms     *strings.Replacer // nil if no arm is renamed
}

func newRewriter(dir string, s *survey) (*rewriter, error) {
	r := &rewriter{names: s.names}
	update := func(field *string, text string) {
		if text != *field {
			*field = text
			r.manifest = &s.manifest
		}
	}
	for _, list := range hostLists(&s.manifest) {
		update(list, r.names.Hosts(*list))
	}
	for _, login := range flagValues(&s.manifest, loginFlags) {
		update(login.arg, login.prefix+r.names.Login(login.text()))
	}
	for _, command := range flagValues(&s.manifest, commandFlags) {
		update(command.arg, command.prefix+redact.Mask)
	}

	var summary struct{ Arms []struct{ Name string } }
	data, err := os.ReadFile(filepath.Join(dir, result.SummaryFile))
	if err == nil {
		err = json.Unmarshal(data, &summary)
	}
	if err != nil {
		return nil, err
	}

	// The longest name comes first, because one arm's name can begin with that of another.
	slices.SortStableFunc(summary.Arms, func(a, b struct{ Name string }) int { return len(b.Name) - len(a.Name) })
	inCSV := strings.NewReplacer(`"`, `""`)
	var pairs []string
	renamed := false
	for _, arm := range summary.Arms {
		name := r.names.Text(arm.Name)
		pairs = append(pairs, inCSV.Replace(arm.Name), inCSV.Replace(name))
		renamed = renamed || name != arm.Name
	}
	if renamed {
		r.arms = strings.NewReplacer(pairs...)
	}
	return r, nil
}

// fileName returns the new name of a file. Only the files of an arm have free text in their names.
func (r *rewriter) fileName(name string) string {
	extension := path.Ext(name)
	if r.arms == nil || (!isHistory(name) && extension != result.PercentilesSuffix && extension != result.ProfileSuffix) {
		return name
	}
	dir, base := path.Split(name)
	prefix, arm, found := strings.Cut(base, "-")
	if !found {
		return name
	}
	return dir + prefix + "-" + r.names.Text(arm)
}

// file returns the new content of a file, or nil if it has no name.
func (r *rewriter) file(file string, format fileFormat) (content, error) {
	onlyArms := format == recordsFormat || format == intervalsFormat
	switch {
	case format == numbersFormat, onlyArms && r.arms == nil:
		return nil, nil
	case format == recordsFormat:
		return editedLines(file, r.arms.Replace), nil
	case format == intervalsFormat:
		return editedLines(file, r.intervalLine), nil
	}

	stored, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	old, err := unpack(stored)
	if err != nil {
		return nil, err
	}

	data := old
	if r.manifest != nil && filepath.Base(file) == result.ManifestFile {
		data = encodeJSON(r.manifest)
	}
	if data, err = r.rewrite(data, format); err != nil || bytes.Equal(data, old) {
		return nil, err
	}
	if !bytes.Equal(stored, old) {
		data = pack(data)
	}
	return contentOf(data), nil
}

func (r *rewriter) intervalLine(line string) string {
	return intervalTag.ReplaceAllStringFunc(line, r.names.Text)
}

func (r *rewriter) rewrite(data []byte, format fileFormat) ([]byte, error) {
	switch format {
	case jsonFormat:
		return r.json(data), nil
	case profileFormat:
		return rewriteProfile(data, r.names.Text)
	default:
		return []byte(r.names.Text(string(data))), nil
	}
}

var (
	intervalTag = regexp.MustCompile(`^Tag=[^,]*`)
	jsonString  = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	// hostKeys are the JSON keys whose value only has hosts or addresses.
	hostKeys = []string{"address", "host", "hosts", "server"}
)

// json rewrites the strings of JSON text. It decodes each, because an escape sequence would hide the start of a name.
func (r *rewriter) json(data []byte) []byte {
	var out []byte
	var previous string
	done := 0
	end := 0
	for _, at := range jsonString.FindAllIndex(data, -1) {
		var text string
		_ = json.Unmarshal(data[at[0]:at[1]], &text) // the survey has decoded the file

		replace := r.names.Text
		if slices.Contains(hostKeys, previous) && string(bytes.TrimSpace(data[end:at[0]])) == ":" {
			replace = r.names.Hosts
		}
		if replaced := replace(text); replaced != text {
			out = append(append(out, data[done:at[0]]...), bytes.TrimSpace(encodeJSON(replaced))...)
			done = at[1]
		}
		previous = text
		end = at[1]
	}
	return append(out, data[done:]...)
}

// encodeJSON encodes a value that was decoded from JSON, in the style of a result's files.
func encodeJSON(value any) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value)
	return out.Bytes()
}
