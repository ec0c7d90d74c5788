// Package label derives short display labels from the names of arms.
//
//	transport=tcp, transport=quic                    ──► tcp, quic                  column "transport"
//	log=mem,sync_delay=1ms, log=mem,sync_delay=5ms   ──► sync delay 1ms, ... 5ms    column "sync delay"
//	inflight_messages_max=1,message_entries_max=16   ──► 1 message, 16 entries      column "arm"
//
// Machine-readable output (summary.json, the CSV files and benchfmt.txt) and queries use the full names.
//
// Different names get different labels. A label omits the settings that all arms share.
package label
