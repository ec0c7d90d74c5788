// Package nats adds a NATS JetStream key-value bucket to the failover comparison (package league).
// docs/peers/league/nats.md justifies each setting.
package nats
