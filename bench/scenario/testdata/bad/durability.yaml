name: x
log: mem
machine: mem
sync: sometimes
disk_stall_max: 1ms
disk_delay: 0s
faults:
  - {kind: power-loss}
  - {kind: leader-disk-slow}
