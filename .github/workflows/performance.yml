# Compares a pull request with its target branch. See docs/how-to/gate-ci.md.
name: performance

on:
  pull_request:
    paths-ignore: ["docs/**", "**.md"]

permissions:
  contents: read

concurrency:
  group: performance-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ab:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - id: ab
        uses: ./
      - if: ${{ !cancelled() && steps.ab.outputs.directory }}
        uses: actions/upload-artifact@v7
        with:
          name: raftmark-ab
          path: ${{ steps.ab.outputs.directory }}
