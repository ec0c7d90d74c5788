name: x
  nodes: [
