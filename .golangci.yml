version: "2"

run:
  build-tags: [invariants]
  relative-path-mode: cfg # bench/peers uses this file too
  timeout: 10m

linters:
  default: none
  enable: [govet, staticcheck, unused, ineffassign, errorlint, exhaustive, misspell]
  settings:
    exhaustive:
      # A default case answers for what was not listed.
      default-signifies-exhaustive: true
    staticcheck:
      # All checks, but not
      #   QF*     suggestions, which are a matter of taste
      #   ST1000, ST1020, ST1021, ST1022  the first word of a comment; tools/tidy looks at package comments
      #   ST1003, ST1012  error types and variables are named as what went wrong: ErrNotLeader is a type
      #   ST1005  an error about a field begins with the field's name, which has a capital
      checks: [all, "-QF*", -ST1000, -ST1003, -ST1005, -ST1012, -ST1020, -ST1021, -ST1022]
  exclusions:
    rules:
      - path: _test\.go
        linters: [exhaustive]
    # The files of bench/peers that are older than its lint check. Add none. Unlike new-from-rev, a list needs no history.
    paths:
      - ^bench/peers/(conformance_test|doc|systems)\.go$
      - ^bench/peers/cmd/raftmark-peers/(doc|load|load_test|main)\.go$
      - ^bench/peers/dragonboat/(cluster|doc)\.go$
      - ^bench/peers/etcd/(cluster|doc)\.go$
      - ^bench/peers/etcdclient/(attempt|call|cluster_test|conn|doc|errors|leader|options|server|target|target_test|verdict|verdict_test)\.go$
      - ^bench/peers/etcdraft/(cluster|doc|log|network|node)\.go$
      - ^bench/peers/hashicorp/(cluster|doc)\.go$
      - ^bench/peers/local/(cluster|doc|kept)\.go$

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
