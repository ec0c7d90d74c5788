apiVersion: v2
name: raftmark
description: A Raft cluster that speaks the Redis protocol, or pods to benchmark one on
type: application
version: 0.5.0
kubeVersion: ">=1.28.0-0"
home: https://github.com/raftmark/raftmark
