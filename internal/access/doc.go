// Package access holds the secrets and the TLS settings of a node's client and admin ports, for both ends.
//
// A [Source] is a file or an environment variable with one secret per line. A server's [Verifier] accepts every line,
// and a client sends the first one, so a secret can be rotated without an outage. No error contains a secret.
//
// There are no users, roles or ACLs.
package access
