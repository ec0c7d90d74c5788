// Package hostid tells whether two processes run on the same host.
package hostid
