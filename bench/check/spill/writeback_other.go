//go:build !linux

package spill

import "os"

func startWriteback(*os.File, int64, int64) {}
