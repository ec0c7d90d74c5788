name: bad-schedule
load:
  schedule: step
  steps: 100/s:2s,200/s:2s
  ramp_to: 5/s
  spacing: step
steady: 5s
faults: [{kind: noop}]
