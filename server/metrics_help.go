package server

import "strings"

// helpOf returns the help string of a metric, or "" if it has none.
func helpOf(name string) string {
	_, rest, _ := strings.Cut(metricHelp, "\n"+strings.TrimPrefix(name, "raftmark_")+" ")
	help, _, _ := strings.Cut(rest, "\n")
	return help
}

// metricHelp has one line per metric: its name without the prefix, and its help string. It is the source of
// docs/reference/metrics.md.
const metricHelp = `
adoptions Starts that adopted a copied data directory.
clients_accepted Client connections accepted.
clients_commands_total Client commands received.
clients_connected Open client connections.
clients_inflight_bytes Size of the unanswered client requests.
clients_redirects_total MOVED replies.
clients_refused Client connections rejected at client.connections_max.
clients_unknown_total Commands answered with UNKNOWN.
descriptors_in_use Open file descriptors.
descriptors_kept File descriptors reserved for files, peers and the admin port.
descriptors_limit File descriptor limit of the process.
descriptors_refused_total Client and admin connections rejected for lack of file descriptors.
disk_free_bytes Free space on the file system of the data directory.
disk_low 1 from when free space falls below the reserve until it reaches 1.25 times the reserve.
disk_no_room 1 while the node rejects writes because the disk or the log is full, or a snapshot does not fit.
disk_reserve_bytes The disk_reserve setting; 0 if it is off.
disk_total_bytes Size of the file system of the data directory.
events_dropped_total Events that were not written to events.jsonl.
log_lines_dropped_total Log lines that were dropped because the log output was blocked or failed.
identity_broken 1 while the certificate files on disk cannot be loaded.
identity_not_after_seconds Expiry of the node's certificate, in Unix time.
identity_rereads_failed_total Failed reloads of the certificate files.
identity_rereads_total Successful reloads of the certificate files.
identity_revoked Entries in the revocation list.
insecure_ports Plaintext or unauthenticated ports and peer connections on non-loopback addresses.
port_certificate_broken 1 while the files of a port's own certificate cannot be loaded.
port_certificate_not_after_seconds Expiry of a port's own certificate, in Unix time.
raft_commit_index Highest log index known to be committed.
raft_durable_index Highest log index persisted on this node.
raft_first_index Index up to which the log is compacted.
raft_is_leader 1 if this node is the leader.
raft_last_applied Highest log index applied to the state machine.
raft_last_index Index of the last log entry.
raft_leader_id Node ID of the leader; 0 if none is known.
raft_members Members by role: voter, learner, or joining and leaving during joint consensus.
raft_peer_inflight_bytes Size of the unacknowledged entries sent to a follower. Leader only.
raft_peer_inflight_messages Unacknowledged AppendEntries messages to a follower. Leader only.
raft_peer_match_index Highest log index known to be replicated on a follower. Leader only.
raft_recovering 1 while the node does not vote because its disk lost the end of the log.
raft_term Current term.
ready 1 if the readiness probe /readyz succeeds.
refused_peers Peers refused because their data directory was wiped, copied or rolled back.
replica_applied_entries_total Entries applied to the state machine.
replica_apply_age_seconds Duration so far of the state machine call in progress; 0 if there is none.
replica_apply_duration_seconds Latency of a state machine call, which applies a batch of entries.
replica_batches_total Batches of proposals taken by the Raft loop.
replica_compactions_failed_total Failed log compactions.
replica_compactions_total Log compactions.
replica_config_changes_total Membership changes made through this node.
replica_disk_stalls_total Times that a disk operation took longer than disk_stall_max.
replica_elections_total Elections in which this node campaigned.
replica_entries_a_write_p50 Median number of entries per log write.
replica_entries_a_write_p99 p99 of the number of entries per log write.
replica_log_bytes Size of the entries in the Raft log.
replica_log_bytes_max Size limit of the Raft log; -1 if there is none.
replica_messages_dropped_total Raft messages dropped because a transport queue or the inbox was full.
replica_messages_in_total Raft messages received.
replica_messages_invalid_total Raft messages rejected as protocol violations.
replica_messages_no_room_total Raft messages dropped because the disk or the log was full.
replica_messages_out_total Raft messages sent.
replica_oldest_write_age_seconds Age of the oldest log write that is not yet durable; 0 if there is none.
replica_proposal_duration_seconds Latency of a successful proposal, from submission until it is applied. Leader only.
replica_proposals_busy_total Proposals rejected because the queue was full (backpressure).
replica_proposals_no_room_total Proposals rejected because the disk or the log was full.
replica_proposals_total Proposals submitted.
replica_read_batches_total Batches of linearizable reads passed to Raft.
replica_read_duration_seconds Latency of a confirmed linearizable read, until the state machine can serve it.
replica_reads_busy_total Reads rejected because too many were pending (backpressure).
replica_reads_failed_total Reads that were not confirmed in time, or were pending at shutdown.
replica_reads_total Linearizable reads confirmed.
replica_snapshot_bytes_received_total Snapshot bytes received.
replica_snapshot_bytes_sent_total Snapshot bytes sent.
replica_snapshots_aborted_total Snapshot chunks that could not be read or stored.
replica_snapshots_created_total Snapshots created for followers.
replica_snapshots_installed_total Snapshots installed.
replica_snapshots_received_total Snapshots received completely and verified.
replica_snapshots_sent_total Snapshots sent completely.
replica_sync_duration_seconds Latency of a log write, including fsync.
replica_sync_max_seconds Maximum latency of a log write, including fsync.
replica_sync_p50_seconds Median latency of a log write, including fsync.
replica_sync_p99_seconds p99 latency of a log write, including fsync.
replica_trace_one_in Sampling interval of the stage traces, in entries; -1 if sampling is off.
replica_traced_proposals Stage traces held in memory.
replica_transfers_failed_total Requested leadership transfers that failed.
replica_transfers_total Leadership transfers started, including returns to a node with a higher priority.
replica_writes_total Log writes completed.
replica_written_bytes_total Bytes of entries written to the log.
replica_written_entries_total Entries written to the log.
storage_failed 1 if this component had a storage failure, which stops the node.
transport_accepts_total Incoming peer connections (QUIC: streams) that completed the handshake.
transport_connects_total Outgoing peer connections (QUIC: streams) that completed the handshake.
transport_dead_peers_total Peer connections closed after dead_peer_timeout of silence.
transport_dials_failed_total Failed attempts to connect to a peer.
transport_disconnects_total Peer connections that were closed or replaced.
transport_drops_total Messages dropped before sending, by reason.
transport_fec_congested_total Unrepaired packets that were left to QUIC on purpose, because the path was congested.
transport_fec_overhead_bytes_total Bytes of FEC headers and repair packets sent.
transport_fec_peers Peers that use forward error correction (FEC) with this node. FEC metrics need quic_fec.
transport_fec_repair_packets_total Repair packets sent.
transport_fec_repaired_total Lost inbound packets that FEC reconstructed.
transport_fec_source_packets_total Packets sent with FEC protection.
transport_fec_unrepaired_total Lost inbound packets that FEC left to QUIC's retransmission.
transport_greetings Incoming peer connections whose handshake is in progress.
transport_greetings_most Maximum number of concurrent incoming handshakes.
transport_handshakes_done_total TLS handshakes completed, in both directions.
transport_handshakes_resumed_total TLS handshakes that resumed a session.
transport_lane_bytes_queued Bytes that are queued or being written.
transport_lane_bytes_received_total Bytes received, before decompression.
transport_lane_bytes_saved_total Bytes that compression removed. Add the bytes sent to get the size before compression.
transport_lane_bytes_sent_total Bytes sent, after compression.
transport_lane_frames_received_total Frames received.
transport_lane_frames_sent_total Frames sent.
transport_lane_messages_queued Messages that are queued or being written.
transport_lane_messages_received_total Messages received.
transport_lane_messages_sent_total Messages sent.
transport_learned_peers Peers that connected without being configured in the transport.
transport_peers Peers configured in the transport.
transport_refusals_total Peer connections that this node refused or closed, by reason.
transport_refused_by_total Connections of this node that peers refused, by reason.
transport_socket_receive_bytes_total Bytes read from peer sockets, including TLS and QUIC overhead.
transport_socket_receive_segments_total TCP segments or UDP datagrams received; 0 if the OS does not report them.
transport_socket_receives_total Read calls on peer sockets.
transport_socket_retransmits_total TCP segments retransmitted; 0 with QUIC, or if the OS does not report them.
transport_socket_send_bytes_total Bytes written to peer sockets, including TLS and QUIC overhead.
transport_socket_send_segments_total TCP segments or UDP datagrams sent; 0 if the OS does not report them.
transport_socket_sends_total Write calls on peer sockets.
`
