// Package firstcontact keeps a client from flooding a port that belongs to another service. A mistyped port may be
// that of sshd, which bans an address after a few connections without a login.
//
// Until a server has answered in the client's protocol, a [Gate] opens one trial connection at a time, and checks the
// first byte that arrives. If that byte belongs to another protocol, the next trial follows a growing pause.
//
// Nothing else causes a pause: a server that is starting may refuse connections, close them, stay silent or reply with
// errors. After the first answer, the gate has no effect, so it cannot delay a failover.
package firstcontact
