package transportkind

// The names of the transports.
const (
	TCP  = "tcp"
	TLS  = "tls"
	QUIC = "quic"
	Mem  = "mem"
)

// kinds lists the transports. Their order sets their colors in charts, so a new row goes directly before that of Mem.
var kinds = []Kind{
	{
		Name:        TCP,
		Label:       "TCP",
		Description: "plain TCP",
		Remark:      "plaintext",
		Network:     OverTCP,
	},
	{
		Name:        TLS,
		Label:       "TLS",
		Description: "TLS 1.3 over TCP",
		Remark:      "mTLS",
		Network:     OverTCP,
		Encrypted:   true,
	},
	{
		Name:        QUIC,
		Label:       "QUIC",
		Description: "QUIC, always with TLS 1.3",
		Network:     OverUDP,
		Encrypted:   true,
	},
	{
		Name:        Mem,
		Label:       "mem",
		Description: "in-memory transport (placement inproc only)",
	},
}
