name: x
nodes: three
