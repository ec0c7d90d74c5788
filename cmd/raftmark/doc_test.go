package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/server"
)

// repoRoot is the repository root, relative to this package.
const repoRoot = "../.."

// raftmarkPaths lists the paths of the raftmark binary that appear in documented commands.
var raftmarkPaths = []string{"bin/raftmark", "./bin/raftmark", "./raftmark-base", "./raftmark-new"}

// externalPrograms lists the documented programs from outside this module. They are not run, and need not be installed.
// The commands of raftmark-peers are checked in its own module.
var externalPrograms = map[string]bool{
	"raftmark-peers":     true,
	"cp":                 true,
	"bin/raftmark-peers": true,
	"docker":             true,
	"kubectl":            true,
	"helm":               true,
	"apt":                true,
	"dnf":                true,
	"tar":                true,
	"sha256sum":          true,
	"git":                true,
	"cd":                 true,
	"redis-cli":          true,
	"redis-benchmark":    true,
	"curl":               true,
	"benchstat":          true,
	"xargs":              true,
	"export":             true,
	"deploy/rollout":     true,
	"openssl":            true,
	"mkdir":              true,
	"mv":                 true,
}

// TestDocumentedCommands checks every command that the documentation shows: each line that starts with "$ " in a
// console block of a Markdown file, or in a package comment.
//
//	raftmark ...    parsed by the real command tree: command, flags, number of arguments. A named scenario is
//	                loaded, and its axes are applied. Only help, version and list are run.
//	make ...        run with -n, so that the target and its variables must exist
//	go ...          its packages must exist
//	.ci/run ...     the file and its steps must exist
//
// Long-running commands are not run here. CI runs make bench at a reduced size, and make test in full.
func TestDocumentedCommands(t *testing.T) {
	race.SkipSequential(t)
	commands := documentedCommands(t)
	seenPrograms := map[string]bool{}
	for _, c := range commands {
		t.Run(c.source+" "+c.text, func(t *testing.T) {
			for _, words := range splitCommandLine(c.text) {
				seenPrograms[words[0]] = true
				checkDocumentedCommand(t, words)
			}
		})
	}
	for _, want := range []string{"make", "raftmark"} {
		if !seenPrograms[want] {
			t.Errorf("found no documented command that starts with %q; the extraction may be broken", want)
		}
	}
}

// checkDocumentedCommand checks one documented command. The program's name selects the check.
func checkDocumentedCommand(t *testing.T, words []string) {
	t.Helper()
	switch name, args := words[0], words[1:]; {
	case name == "raftmark":
		checkRaftmarkCommand(t, args)
	case name == "make":
		checkMakeCommand(t, args)
	case name == "go":
		checkGoCommand(t, args)
	case name == ".ci/run":
		checkCISteps(t, args)
	case !externalPrograms[name]:
		t.Errorf("no check exists for the program %q", name)
	}
}

// checkRaftmarkCommand parses args as raftmark would. It also runs the command, if the command exits immediately.
func checkRaftmarkCommand(t *testing.T, args []string) {
	t.Helper()
	root := newRootCommand()
	root.InitDefaultCompletionCmd()
	cmd, rest, err := root.Find(args)
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.ParseFlags(rest); err != nil && !strings.Contains(err.Error(), "help requested") {
		t.Fatal(err)
	}

	positionalArgs := cmd.Flags().Args()
	if err := cmd.ValidateArgs(positionalArgs); err != nil {
		t.Fatal(err)
	}
	if err := cmd.ValidateRequiredFlags(); err != nil {
		t.Fatal(err)
	}

	wantsHelp := cmd.Flags().Changed("help")
	if cmd.Name() == "bench" && !wantsHelp {
		axes, err := cmd.Flags().GetStringArray("axis")
		if err != nil {
			t.Fatal(err)
		}
		systems, err := cmd.Flags().GetStringSlice("system")
		if err != nil {
			t.Fatal(err)
		}
		checkBuiltinScenarios(t, positionalArgs, withoutSystemVars(t, systems, axes))
	}

	// No other command is run, because it might connect to a port that an unrelated process listens on.
	if wantsHelp || cmd.CommandPath() == "raftmark list" || cmd.Name() == "help" || !cmd.HasParent() {
		var stdout, stderr strings.Builder
		if code := run(t.Context(), args, &stdout, &stderr); code != 0 || stdout.Len() == 0 {
			t.Errorf("got exit code %d, %d bytes of standard output and standard error %q; want exit code 0 and some output",
				code, stdout.Len(), stderr.String())
		}
	}
}

// An axis (-L key=values) is a setting that a benchmark varies. withoutSystemVars validates each axis that sets a
// variable of one of the given built-in systems, and returns the remaining axes.
func withoutSystemVars(t *testing.T, systems, axes []string) []string {
	t.Helper()
	return slices.DeleteFunc(slices.Clone(axes), func(axis string) (isVar bool) {
		key, values, _ := strings.Cut(axis, "=")
		if key == "routing" && len(systems) > 0 { // valid only with a system file
			return true
		}

		for _, name := range systems {
			if !slices.Contains(systemfile.Builtin(), name) {
				continue
			}
			file, err := systemfile.Load(name)
			if err != nil {
				t.Fatal(err)
			}
			if _, ok := file.Vars()[key]; !ok {
				continue
			}
			isVar = true
			for value := range strings.SplitSeq(values, ",") {
				if _, err := file.Product(map[string]string{key: value}); err != nil {
					t.Error(err)
				}
			}
		}
		return isVar
	})
}

// checkBuiltinScenarios loads the named built-in scenarios and applies the axes. It skips names that end in .yaml,
// which are placeholders for the reader's files.
func checkBuiltinScenarios(t *testing.T, names, axes []string) {
	t.Helper()
	for _, name := range names {
		if strings.HasSuffix(name, ".yaml") {
			continue
		}
		parsed, err := bench.LoadScenario(name)
		if err != nil {
			t.Error(err)
			continue
		}
		for _, axis := range axes {
			if err := parsed.Axis(axis); err != nil {
				t.Error(err)
			}
		}
		if _, err := scenario.Arms(parsed); err != nil {
			t.Error(err)
		}
	}
}

func checkMakeCommand(t *testing.T, args []string) {
	t.Helper()
	cmd := exec.Command("make", append([]string{"-n", "--no-print-directory"}, args...)...)
	cmd.Dir = repoRoot
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("make -n %s: %v\n%s", strings.Join(args, " "), err, out)
	}

	includedFiles, _ := filepath.Glob(filepath.Join(repoRoot, "mk", "*.mk")) // the pattern is valid
	var makefile []byte
	for _, path := range append(includedFiles, filepath.Join(repoRoot, "Makefile")) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		makefile = append(makefile, text...)
	}

	for _, arg := range args {
		// make accepts any variable without an error, so check that the Makefile uses the documented variable.
		if name, _, ok := strings.Cut(arg, "="); ok && !strings.Contains(string(makefile), "$("+name+")") {
			t.Errorf("the Makefile does not use %s", name)
		}
	}
}

func checkGoCommand(t *testing.T, args []string) {
	t.Helper()
	hasPackage := false
	for _, arg := range args {
		dir, ok := strings.CutPrefix(arg, "./")
		if !ok {
			if dir, ok = strings.CutPrefix(arg, "github.com/raftmark/raftmark/"); !ok {
				continue
			}
			dir, _, _ = strings.Cut(dir, "@")
		}
		hasPackage = true
		dir = strings.TrimSuffix(strings.TrimSuffix(dir, "..."), "/")
		if info, err := os.Stat(filepath.Join(repoRoot, dir)); err != nil || !info.IsDir() {
			t.Errorf("no package directory %s", arg)
		}
	}

	if !hasPackage {
		t.Errorf("go %s names no package", strings.Join(args, " "))
	}
}

// checkCISteps checks that the script .ci/run defines the given steps.
func checkCISteps(t *testing.T, steps []string) {
	t.Helper()
	script, err := os.ReadFile(filepath.Join(repoRoot, ".ci", "run"))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range steps {
		if !strings.Contains(string(script), "\nstep_"+step+"()") {
			t.Errorf(".ci/run has no step %s", step)
		}
	}
}

// documentedCommand is one command line and the file that contains it.
type documentedCommand struct{ source, text string }

// documentedCommands returns all command lines in Markdown files and package comments.
func documentedCommands(t *testing.T) []documentedCommand {
	t.Helper()
	var commands []documentedCommand
	eachDocument(t, func(path, text string) {
		if filepath.Base(path) == "doc.go" {
			commands = append(commands, commandsInComment(path, text)...)
			return
		}
		for _, block := range fencedBlocks(text) {
			switch block.language {
			case "console":
				commands = append(commands, commandsInBlock(path, block.lines)...)
			case "sh", "bash", "shell", "zsh":
				t.Errorf("%s: a %s block cannot be checked; use a console block, and start each command with \"$ \"", path,
					block.language)
			}
		}
	})
	return commands
}

// validateYAMLBlock parses a YAML block as a CI workflow, a system file or a scenario, depending on the block's keys.
func validateYAMLBlock(path, text string) error {
	var keys map[string]any
	if err := yaml.Unmarshal([]byte(text), &keys); err != nil || keys["jobs"] != nil {
		return err
	}

	isExcerpt := keys["read"] == nil && (keys["login"] != nil || keys["maintenance"] != nil || keys["tls"] != nil)
	if isExcerpt { // the block is part of a system file, so add the required keys
		text += "\nversion: 1\nname: excerpt\nports: [client]\nstart: server {{client}}\nread: {http: 'GET /{{key}}'}\n"
	}
	if isExcerpt && keys["write"] == nil {
		text += "write: {http: 'PUT /{{key}}', body: '{{value}}'}\n"
	}
	if keys["start"] != nil || keys["read"] != nil || isExcerpt {
		_, err := systemfile.Parse(path, []byte(text))
		return err
	}

	parsed, err := scenario.Parse(filepath.Join(repoRoot, path), []byte(text)) // it may name a file next to the page
	if err == nil {
		_, err = scenario.Arms(parsed)
	}
	return err
}

// TestDocumentedScenarios parses every YAML block.
func TestDocumentedScenarios(t *testing.T) {
	race.SkipSequential(t)
	blockCount := 0
	eachDocument(t, func(path, text string) {
		for _, block := range fencedBlocks(text) {
			if block.language != "yaml" {
				continue
			}
			blockCount++
			if err := validateYAMLBlock(path, strings.Join(block.lines, "\n")); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	})
	if blockCount == 0 {
		t.Error("found no documented scenario; the extraction may be broken")
	}
}

// TestDocumentedNodeConfigsAreValid checks every YAML block that is the configuration of a node.
func TestDocumentedNodeConfigsAreValid(t *testing.T) {
	blockCount := 0
	eachDocument(t, func(path, text string) {
		for _, block := range fencedBlocks(text) {
			if block.language != "yaml node" {
				continue
			}
			blockCount++
			config, err := server.ParseConfig([]byte(strings.Join(block.lines, "\n")))
			if err == nil {
				err = config.WithDefaults().Validate()
			}
			if err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	})
	if blockCount == 0 {
		t.Error("found no documented node configuration; the extraction may be broken")
	}
}

// TestReadmeStaysShort limits the length of README.md, so that its commands are easy to find. Details belong in docs/.
func TestReadmeStaysShort(t *testing.T) {
	const maxLines = 130
	text, err := os.ReadFile(filepath.Join(repoRoot, "README.md"))
	if lines := strings.Count(string(text), "\n"); err != nil || lines > maxLines {
		t.Errorf("README.md has %d lines (error %v), want at most %d", lines, err, maxLines)
	}
}

// eachDocument calls visit for each Markdown file and each doc.go of the repository.
func eachDocument(t *testing.T, visit func(path, text string)) {
	t.Helper()
	err := filepath.WalkDir(repoRoot, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() {
			if path != repoRoot && (strings.HasPrefix(name, ".") || name == "results" || name == "bin" || name == "testdata") {
				return fs.SkipDir
			}
			return nil
		}
		if filepath.Ext(name) != ".md" && name != "doc.go" {
			return nil
		}

		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}

		source, err := filepath.Rel(repoRoot, path)
		if err != nil {
			return err
		}

		visit(filepath.ToSlash(source), string(text))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// fencedBlock is a fenced code block of a Markdown file.
type fencedBlock struct {
	language string
	lines    []string
}

func fencedBlocks(text string) []fencedBlock {
	var blocks []fencedBlock
	inBlock := false
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\r\n")
		infoString, isFence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case isFence && !inBlock:
			blocks = append(blocks, fencedBlock{language: strings.TrimSpace(infoString)})
			inBlock = true
		case isFence:
			inBlock = false
		case inBlock:
			last := &blocks[len(blocks)-1]
			last.lines = append(last.lines, line)
		}
	}
	return blocks
}

// commandsInBlock returns the lines that start with "$ ", joined with their backslash continuation lines.
func commandsInBlock(path string, lines []string) []documentedCommand {
	var commands []documentedCommand
	for i := 0; i < len(lines); i++ {
		text, ok := strings.CutPrefix(lines[i], "$ ")
		if !ok {
			continue
		}
		for strings.HasSuffix(text, "\\") && i+1 < len(lines) {
			i++
			text = strings.TrimSuffix(text, "\\") + strings.TrimSpace(lines[i])
		}
		commands = append(commands, documentedCommand{source: path, text: text})
	}
	return commands
}

func commandsInComment(path, text string) []documentedCommand {
	var lines []string
	for line := range strings.Lines(text) {
		lines = append(lines, strings.TrimSpace(strings.TrimPrefix(strings.TrimSpace(line), "//")))
	}
	return commandsInBlock(path, lines)
}

// splitCommandLine splits a command line at pipes, && and ;, drops comments, variables and redirections, and returns
// the words of each command. It replaces any path in raftmarkPaths with "raftmark".
func splitCommandLine(text string) [][]string {
	var commands [][]string
	var currentWords []string
	finishCommand := func() {
		if len(currentWords) > 0 {
			commands = append(commands, currentWords)
		}
		currentWords = nil
	}

	words := shellWords(text)
	for i := 0; i < len(words); i++ {
		switch word := words[i]; {
		case word == "|" || word == "&&" || word == ";" || word == "&":
			finishCommand()
		case word == ">" || word == "<":
			i++
		case len(currentWords) == 0 && strings.Contains(word, "="):
		case len(currentWords) == 0 && slices.Contains(raftmarkPaths, word):
			currentWords = append(currentWords, "raftmark")
		default:
			currentWords = append(currentWords, word)
		}
	}

	finishCommand()
	return commands
}

// shellWords splits at spaces outside quotes, up to a "#" that starts a word.
func shellWords(text string) []string {
	var words []string
	var word strings.Builder
	inWord := false
	quote := rune(0)

	for _, r := range text {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
			inWord = true
		case quote == 0 && r == ' ':
			if inWord {
				words = append(words, word.String())
			}
			word.Reset()
			inWord = false
		case quote == 0 && r == '#' && !inWord:
			return words
		default:
			word.WriteRune(r)
			inWord = true
		}
	}

	if inWord {
		words = append(words, word.String())
	}
	return words
}

func TestSplitCommandLine(t *testing.T) {
	cases := []struct{ text, want string }{
		{"make bench  # six minutes", "make|bench"},
		{"bin/raftmark bench x.yaml -L 'transport=tcp,quic'", "raftmark|bench|x.yaml|-L|transport=tcp,quic"},
		{"GOOS=darwin go vet ./... && make test | cat", "go|vet|./...||make|test||cat"},
		{"raftmark list > \"some file\" &", "raftmark|list"},
	}
	for _, c := range cases {
		var parts []string
		for _, words := range splitCommandLine(c.text) {
			parts = append(parts, strings.Join(words, "|"))
		}
		if got := strings.Join(parts, "||"); got != c.want {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
}
