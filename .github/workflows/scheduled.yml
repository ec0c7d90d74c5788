# Runs the suites that are too slow for the gate, or that need a browser or an idle host. See docs/contributing/testing.md.
name: scheduled

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    runs-on: ubuntu-latest # its image has Chrome and Node.js
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        target: [bench, test-pairs, test-peers, check-page, check-live, test-storage, fuzz, mutants]
    name: make ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - uses: actions/setup-node@v6
        with:
          node-version: "26"
      - run: make ${{ matrix.target }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          # The fuzzer stores a failing input next to its test.
          path: |
            results
            ${{ matrix.target == 'fuzz' && '**/testdata/fuzz' || '' }}
          if-no-files-found: ignore
