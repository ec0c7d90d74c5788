// Package reporttest renders synthetic results and checks the pages, for tests of reports.
package reporttest
