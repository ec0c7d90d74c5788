// Package rabbitmq adds RabbitMQ's quorum queues to the failover comparison (package league).
// docs/peers/league/rabbitmq.md justifies each setting.
//
// A write is a message whose ID is the key. Messages are never removed from the queue. A read scans the queue for the
// last message with that ID.
package rabbitmq
