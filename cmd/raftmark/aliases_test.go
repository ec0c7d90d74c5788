package main

import (
	"regexp"
	"strings"
	"testing"
)

// TestHelpAndDocsUseOneSpellingPerFlag checks that no help text or document uses a flag's alias instead of its
// preferred name.
func TestHelpAndDocsUseOneSpellingPerFlag(t *testing.T) {
	flagByAlias := map[string]string{}
	for _, a := range flagAliases() {
		flagByAlias["--"+a.alias] = "--" + a.flag
	}

	flagPattern := regexp.MustCompile(`--[a-z][a-z-]*`)
	check := func(source, text string) {
		for line := range strings.Lines(text) {
			if words := strings.Fields(line); len(words) > 1 && words[0] == "$" && externalPrograms[words[1]] {
				continue // the flags belong to another program, as in kubectl wait --for
			}
			for _, usedFlag := range flagPattern.FindAllString(line, -1) {
				if want := flagByAlias[usedFlag]; want != "" {
					t.Errorf("%s: write %s instead of %s in %q", source, want, usedFlag, line)
				}
			}
		}
	}

	for _, cmd := range visibleCommands(newRootCommand()) {
		check(cmd.CommandPath(), strings.Join([]string{cmd.Short, cmd.Long, helpOf(t, cmd)}, "\n"))
	}
	eachDocument(t, func(path, text string) {
		if path != "CHANGELOG.md" {
			check(path, text)
		}
	})
}

// A flag passed by its alias is validated in the same way as a flag passed by its preferred name.
func TestAliasIsValidatedLikeItsFlag(t *testing.T) {
	const conflictError = "--set: machine is also set by --state-machine"
	for args, want := range map[string]string{
		"node --machine mem --set machine=mem":                       conflictError,
		"node --state-machine mem --set machine=mem":                 conflictError,
		"node --adopt-copied-folder --set adopt_copied_folder=false": "is also set by --adopt-copied-dir",
		"node --config node.yaml --data d":                           "--data cannot be combined with --config",
		"restore backup --dir d --data d":                            "--data-dir cannot be combined with --dir",
		"sim --for soon":                                             `"soon" for "--for" flag: time`,
	} {
		t.Run(args, func(t *testing.T) {
			t.Chdir(t.TempDir())
			wantRun(t, 2, want, strings.Fields(args)...)
		})
	}
	cmd, _, err := newRootCommand().Find([]string{"trace"})
	if err != nil || cmd.ParseFlags([]string{"-o", "d"}) != nil || cmd.Flag("output").Value.String() != "d" {
		t.Errorf("trace -o does not set --output: %v", err)
	}
}
