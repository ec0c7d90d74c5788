name: later
version: 2
nodes: {count: 3}
