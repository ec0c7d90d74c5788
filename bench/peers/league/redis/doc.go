// Package redis adds Redis with Sentinel to the failover comparison (package league). docs/peers/league/redis.md
// justifies each setting.
package redis
