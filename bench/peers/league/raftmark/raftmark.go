package raftmark

import (
	"context"
	"fmt"
	"os/exec"
	"strings"

	"golang.org/x/mod/module"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/peers/league/internal/embedded"
	"github.com/raftmark/raftmark/bench/system/product"
)

// Product returns the definition of raftmark, loaded from its embedded YAML description.
func Product() product.Product {
	p := embedded.Product(embedded.File("raftmark"), embedded.Hardened)
	p.Install = "make build; raftmark must be next to raftmark-peers or on PATH"
	p.Tuned = "--election-min, with a tenth of it as the heartbeat interval (at 150 ms: the default 50 ms)"
	binary := p.Programs[0]
	p.Version = func(ctx context.Context) (string, error) { return version(ctx, binary) }
	return p
}

func version(ctx context.Context, binary string) (string, error) {
	out, err := program.Pin(exec.CommandContext(ctx, binary, "version")).Output()
	if err != nil {
		return "", fmt.Errorf("%s version: %w", binary, err)
	}
	return parseVersion(string(out))
}

// parseVersion extracts the version from output such as "raftmark v1.2.3, go1.26.8". An untagged build reports (devel)
// or a Go pseudo-version. For a pseudo-version, parseVersion returns the commit hash.
func parseVersion(text string) (string, error) {
	words, _, _ := strings.Cut(text, ",")
	_, version, ok := strings.Cut(words, " ")
	if !ok {
		return "", fmt.Errorf("raftmark version printed no version: %.80q", text)
	}
	if module.IsPseudoVersion(version) {
		commit, err := module.PseudoVersionRev(version)
		return commit[:min(7, len(commit))], err
	}
	return strings.TrimPrefix(version, "v"), nil
}
