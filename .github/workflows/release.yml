# A tag makes a draft of a release, see docs/contributing/release.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      # The latest patch release: goreleaser needs a newer Go than the minimum in go.mod.
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - run: make package PUBLISH=yes
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
