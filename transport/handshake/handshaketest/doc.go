// Package handshaketest checks that a port runs its TLS handshakes through a [handshake.Limiter].
package handshaketest
