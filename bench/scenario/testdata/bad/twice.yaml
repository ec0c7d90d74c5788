name: x
name: y
