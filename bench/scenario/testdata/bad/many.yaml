name: ../x
steady: 0s
runs: 0
election: {min: 300ms, max: 200ms}
closed: {proposers: [0]}
