// Package access holds the secrets and the TLS settings of a node's client and admin ports, for both ends.
//
// A [Source] is a file or an environment variable with one secret per line. A server's [Verifier] accepts every secret,
// and a client sends the first one, so a secret can be rotated without an outage. Both skip the lines that are not
// secrets, such as comments, and refuse a source without one. No error or warning contains a secret.
//
// Every client calls [Credentials.Check] before it sends a secret.
//
// A [ServerCertificate] is an ordinary certificate for one of these ports.
//
// There are no users, roles or ACLs.
package access
