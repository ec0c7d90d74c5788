description: Our metadata store
regions: {virginia: 2, ohio: 2, oregon: 1}
round_trips:
  virginia: {ohio: 12ms, oregon: 64ms}
  ohio: {oregon: 52ms}
clients: virginia
link: {loss: 0.05%}
load: {rate: 300/s, sizes: "256B:90,4KiB:9,64KiB:1", read_share: 0.3}
