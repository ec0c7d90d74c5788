name: x
axes:
  transport: [tcp, ipx]
