name: x
load: {rate: 1000000, read_share: 1.5}
steady: 1h
axes:
  transport: [tcp, ipx]
