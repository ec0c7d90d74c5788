name: x
load:
  rate: 500/s
  raet: 5
