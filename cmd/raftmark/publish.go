package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/interrupt"
	"github.com/raftmark/raftmark/reports/site"
)

// publishFlags are the flags of raftmark publish.
type publishFlags struct {
	out       string
	title     string
	png       bool
	compare   []string
	check     bool
	pack      bool
	thin      bool
	history   bool
	keepNames bool
	keepRaw   int
}

func newPublishCommand() *cobra.Command {
	f := &publishFlags{}
	cmd := &cobra.Command{
		Use:   "publish [DIR...] -o SITE | --check SITE",
		Short: "Publish results as a static site, or verify a site",
		Long: `Add results to a static site and update its pages. The index shows the thresholds of the recent results,
lasting changes and cards for the newest results. The site also has each result's report and data, trends
over time, and a SHA256SUMS file. It works from any directory or web server and loads nothing from the network.

Publishing into an existing site adds results and keeps the existing ones. A resumed result replaces its
earlier copy. A DIR that is not a result is skipped, unless none is. Only the results in DIR, the index and
the trends are rendered. Without DIR, publish renders all pages again. A result that records no commit, or
was measured with uncommitted changes, is published with a warning.

--keep-raw N deletes the raw data of all but the newest N results from the site. An overview counts as one.
The older results keep their numbers, their points in the trends and a report with fewer charts. Without
this flag, nothing is deleted. publish warns if the site nears the 1 GB that GitHub Pages allows.

Unless you pass --keep-names, hosts, logins and home directories become host-1, user-1 and /home/user-1 in
all results of the site. Commands such as --kill and --ssh become REDACTED. The output of other programs is
never published. The result in DIR stays as it is.

publish changes only files that it wrote, so SITE can be a git checkout with its own README.md. It refuses
a SITE with any result that it did not copy there. If it fails, SITE stays as it was. If another publish is
writing to SITE, this one waits.

--check verifies that no file has changed and that every result is readable.

Exit codes: 0 success; 1 the site could not be written; 2 invalid arguments, DIR is not a result, is
corrupt, has an unknown schema or has the name of a different result, or SITE has a result that publish did
not copy; 3 the site contains a corrupt result or a changed file; 130 interrupted.`,
		Example: `  raftmark publish results/20260102T150405Z-standard \
      results/20260102T160000Z-failover -o site
  raftmark publish -o site \
      --compare 20260102T150405Z-standard,20260103T150405Z-standard
  raftmark publish --check site`,
		Args: func(cmd *cobra.Command, args []string) error {
			if f.check && len(args) != 1 {
				return exit.Usage(fmt.Errorf("publish --check takes one site, got %d arguments", len(args)))
			}
			if f.check == (f.out != "") {
				return exit.Usage(errors.New("publish needs either -o SITE or --check SITE"))
			}
			if cmd.Flags().Changed("keep-raw") && f.keepRaw < 1 {
				return exit.Usage(fmt.Errorf("--keep-raw %d: must be at least 1", f.keepRaw))
			}
			if f.check && (f.png || f.pack || f.thin || f.history || f.keepNames || f.keepRaw > 0 || f.title != "" ||
				len(f.compare) > 0) {
				return exit.Usage(errors.New("--png, --pack, --thin, --history, --keep-names, --keep-raw, --title, " +
					"--compare: must be left out with --check, which writes no pages"))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.check {
				return checkSite(cmd, args[0])
			}
			return f.run(cmd, args)
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "output", "o", "", "`directory` of the site; created if it does not exist")
	flags.StringVar(&f.title, "title", "",
		"headline of the index (default: the current one, or \"raftmark: results\")")
	flags.BoolVar(&f.png, "png", false, "also write the charts as PNG (about doubles the size)")
	flags.StringArrayVar(&f.compare, "compare", nil, "`BASE,NEW`: compare two published results or overviews (repeatable)")
	flags.BoolVar(&f.pack, "pack", false, "compress the tables of the added results with gzip")
	flags.BoolVar(&f.thin, "thin", false, "like --pack, and omit per-operation data and the charts that need it")
	flags.BoolVar(&f.history, "history", false, "include the client histories, which raftmark check needs")
	flags.BoolVar(&f.keepNames, "keep-names", false, "publish hosts, logins and home directories instead of stand-ins")
	flags.IntVar(&f.keepRaw, "keep-raw", 0, "keep the raw data of only the newest `N` results in the site (default: all)")
	flags.BoolVar(&f.check, "check", false, "verify SITE instead of publishing")
	return cmd
}

func (f *publishFlags) run(cmd *cobra.Command, args []string) error {
	options := site.Options{
		Title:     f.title,
		PNG:       f.png,
		Pack:      f.pack,
		Thin:      f.thin,
		Histories: f.history,
		KeepNames: f.keepNames,
		KeepRaw:   f.keepRaw,
	}
	for _, text := range f.compare {
		base, fresh, ok := strings.Cut(text, ",")
		if !ok || base == "" || fresh == "" {
			return exit.Usage(fmt.Errorf("--compare %s: want BASE,NEW", text))
		}
		options.Compare = append(options.Compare, [2]string{base, fresh})
	}

	ctx, stop := interrupt.Context(cmd.Context())
	defer stop()

	p, err := site.Publish(ctx, f.out, onlyResults(cmd, args), options)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return exit.Error{Code: exit.Interrupted, Err: errors.New("interrupted: the site is unchanged")}
	case errors.Is(err, site.ErrSource):
		return exit.Usage(err)
	case errors.Is(err, site.ErrCorrupt):
		return exit.Error{Code: exit.Threshold, Err: err}
	default:
		return err
	}

	for _, name := range p.Added {
		cmd.Printf("added %s\n", name)
	}
	for _, name := range p.Pruned {
		cmd.Printf("deleted the raw data of %s\n", name)
	}
	for _, warning := range p.Warnings {
		cmd.PrintErrf("warning: %s\n", warning)
	}

	cmd.Printf("site: %s (results: %d)\n", p.Page, p.Results)
	return nil
}

// onlyResults omits what a pattern such as results/* matches in addition to results, with a note. It keeps everything
// if there is no result, and it keeps a missing or damaged result, so that Publish reports those.
func onlyResults(cmd *cobra.Command, paths []string) []string {
	other := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil && !overview.Is(path) && !slices.ContainsFunc([]string{result.ManifestFile, result.SummaryFile},
			func(name string) bool { _, err := os.Lstat(filepath.Join(path, name)); return err == nil })
	}
	results := slices.DeleteFunc(slices.Clone(paths), other)
	if len(results) == 0 {
		return paths
	}

	for _, path := range paths {
		if !slices.Contains(results, path) {
			cmd.PrintErrf("note: skipped %s, which is not a result\n", path)
		}
	}
	return results
}

func checkSite(cmd *cobra.Command, dir string) error {
	problems, err := site.Check(dir)
	if err != nil {
		return exit.Usage(err)
	}
	for _, problem := range problems {
		cmd.Println(problem)
	}
	if len(problems) > 0 {
		return exit.Error{Code: exit.Threshold, Err: fmt.Errorf("%s failed verification (problems: %d)", dir, len(problems))}
	}
	cmd.Printf("%s: unchanged since it was published\n", dir)
	return nil
}
