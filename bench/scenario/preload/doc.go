// Package preload decides whether a load writes its keys before it reads them, and judges the reads that found no
// value. bench, load and ab share these rules.
package preload
