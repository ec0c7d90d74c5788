name: bad-saturation
load: {timeout: 1m, schedule: poisson}
faults: [{kind: noop}]
saturation:
  slo_p99: 10us
  from: 100/s
  to: 90/s
  growth: 1
  refine: 9
  hold: 2s
  shares: [0.3, 0.3, 1]
  share_hold: 1s
