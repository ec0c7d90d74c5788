name: x
nodes: 0
heartbeat: 700ms
load:
  rate: -5
  payload: 2MiB
faults:
  - {kind: leader-kill, trials: -1}
  - {kind: meteor, trials: 1}
