// Package embedded turns the system files that raftmark embeds into products of the league.
package embedded

import (
	"fmt"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/systemfile"
)

// Values of the files' variable "durability".
const (
	Hardened = "hardened"
	Shipped  = "shipped"
)

// File returns an embedded file. It panics if there is no valid file of that name.
func File(name string) *systemfile.File { return must(systemfile.Load(name)) }

// Product returns the server of an embedded file.
func Product(f *systemfile.File, durability string) product.Product {
	p := must(f.Product(map[string]string{"durability": durability}))
	if p.Tuned == "" {
		return p
	}
	p.RenewalAt = func(election time.Duration) time.Duration {
		tuned, err := f.Product(map[string]string{systemfile.ElectionVar: strconv.FormatInt(election.Milliseconds(), 10)})
		if err != nil {
			return 0 // unknown
		}
		return tuned.Renewal
	}
	return p
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("embedded system file: %v", err))
	}
	return v
}
