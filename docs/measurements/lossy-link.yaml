# The heavy load of the network study, on its networks with a 50 ms round trip. See transports.md.
name: lossy-link
description: Writes of 1 KiB over a 50 ms round trip, with and without packet loss.
election: {min: 500ms, max: 1s}
link: {delay: 25ms}
load: {rate: 2000/s, payload: 1KiB, keys: 200, key_dist: uniform, read_share: 0, timeout: 3s}
warmup: 2s
steady: 5s
runs: 3
axes:
  stack: [tls/cubic, tls/bbr, quic, quic/fec]
  loss: [0, 0.1%, 1%]
