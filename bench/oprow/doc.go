// Package oprow converts the load generator's operations to rows of ops.csv.gz, so that the commands bench and load
// write the same columns.
package oprow
