// Package embedded converts raftmark's built-in system files (YAML descriptions of servers) to product.Product values.
package embedded

import (
	"fmt"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
)

// The values of the "durability" variable in a system file.
const (
	Hardened = "hardened"
	Shipped  = "shipped"
)

// File returns an embedded file. It panics if there is no valid file of that name.
func File(name string) *systemfile.File { return must(systemfile.Load(name)) }

// Product returns the server that f describes, with the given durability settings.
func Product(f *systemfile.File, durability string) product.Product {
	vars := map[string]string{"durability": durability}
	if f.Name == "etcd" {
		vars["api"] = "gateway" // as in the league's stored results, which do not record the driver
	}

	p := must(f.Product(vars))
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
