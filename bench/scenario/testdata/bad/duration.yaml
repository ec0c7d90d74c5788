name: x
heartbeat: soon
