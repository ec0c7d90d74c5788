package nats

import (
	"bytes"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/bench/peers/league/internal/embedded"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
)

// Product returns the definition of NATS JetStream, loaded from its embedded YAML description.
func Product() product.Product {
	p := with(embedded.Hardened)
	p.Hardened = "`sync_interval: always` (NATS 2.10 and later)"
	p.AsShipped = func() product.Product { return with(embedded.Shipped) }
	return p
}

func with(durability string) product.Product {
	p := embedded.Product(file(), durability)
	p.Documentation = "https://github.com/nats-io/nats.docs/blob/master/nats-concepts/jetstream/README.md"
	return p
}

// file returns the YAML description of NATS. If the running program is raftmark-peers, it also serves as the client
// process, so that raftmark need not be installed.
func file() *systemfile.File {
	f := embedded.File("nats")
	own, err := program.Path()
	if info, ok := debug.ReadBuildInfo(); err != nil || !ok || !strings.HasSuffix(info.Path, "/cmd/raftmark-peers") {
		return f
	}
	text := bytes.Replace(f.Text(), []byte(`"{{raftmark}} nats-client"`), fmt.Appendf(nil, "[%q, nats-client]", own), 1)
	if changed, err := systemfile.Parse("nats", text); err == nil {
		return changed
	}
	return f
}
