# Runs the gate of .ci/run on Linux, one job per step, and the tests on macOS. To change the gate, edit .ci/run.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          jobs=$(.ci/run --jobs)
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"

  gate:
    needs: plan
    runs-on: ubuntu-latest
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        steps: ${{ fromJSON(needs.plan.outputs.jobs) }}
    name: ${{ matrix.steps }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      # The jobs compile different configurations, so each has its own build cache.
      - run: mkdir bin && echo '${{ matrix.steps }}' >bin/cache-key
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
          cache-dependency-path: |
            go.sum
            bin/cache-key
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - run: .ci/run ${{ matrix.steps }}
        env:
          RAFTMARK_REQUIRE_VULNDB: 1

  # FUSE disks and the network lab need root on a hosted runner, so the gate skips their tests. Here they cannot skip.
  privileged:
    runs-on: ubuntu-latest
    timeout-minutes: 25
    env:
      AS_ROOT: sudo RAFTMARK_REQUIRE_FUSE=1 RAFTMARK_REQUIRE_LAB=1
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - run: go test -v -exec "$AS_ROOT" -run '^(TestPowerLoss|TestBenchInTheNetworkLab|TestProbeDelays)' ./cmd/raftmark
      - run: go test -v -exec "$AS_ROOT" ./bench/host/netlab/...

  # The gate only type-checks the code for other platforms.
  cross-build:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - run: make cross-build

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - run: make build test-all
