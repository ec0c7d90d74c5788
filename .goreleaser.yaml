# What a release is made of, see docs/contributing/release.md. `make package` makes it without a tag, and publishes nothing.
version: 2
project_name: raftmark
dist: bin/packages

before:
  hooks:
    - packaging/extras bin/extras

# Without version flags: the toolchain stamps what package version reads, and -buildvcs=auto does without a repository.
builds:
  - main: ./cmd/raftmark
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=auto]
    ldflags: [-s -w]
    goos: [linux, darwin]
    goarch: [amd64, arm64]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - formats: [tar.gz]
    name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    files:
      - LICENSE
      - README.md
      - CHANGELOG.md
      - { src: bin/extras/raftmark.1.gz, dst: man/raftmark.1.gz }
      - { src: bin/extras/completions/*, dst: completions }

nfpms:
  - formats: [deb, rpm]
    vendor: raftmark
    maintainer: raftmark maintainers <maintainers@users.noreply.github.com>
    homepage: https://github.com/raftmark/raftmark
    license: Apache-2.0
    section: database
    description: |-
      benchmark and analysis suite for Raft clusters
      It starts a Raft cluster, puts a steady load on it, kills its leaders, and says
      what its clients saw: latency, the length of each outage, and lost writes.
    contents:
      - { src: bin/extras/raftmark.1.gz, dst: /usr/share/man/man1/raftmark.1.gz }
      - { src: bin/extras/completions/raftmark.bash, dst: /usr/share/bash-completion/completions/raftmark }
      - { src: bin/extras/completions/_raftmark, dst: /usr/share/zsh/vendor-completions/_raftmark, packager: deb }
      - { src: bin/extras/completions/_raftmark, dst: /usr/share/zsh/site-functions/_raftmark, packager: rpm }
      - { src: bin/extras/completions/raftmark.fish, dst: /usr/share/fish/vendor_completions.d/raftmark.fish }
      - { src: packaging/copyright, dst: /usr/share/doc/raftmark/copyright, packager: deb }
      - { src: LICENSE, dst: /usr/share/licenses/raftmark/LICENSE, packager: rpm }

checksum:
  name_template: SHA256SUMS

# make package sets the variable with packaging/snapshot-version. GoReleaser's own version is 0.0.0 without tags.
snapshot:
  version_template: "{{ .Env.SNAPSHOT_VERSION }}"

changelog:
  disable: true # CHANGELOG.md is written for people

# The cask is attached to the release, from where a maintainer copies it to a tap. It installs the binary of its name.
homebrew_casks:
  - homepage: https://github.com/raftmark/raftmark
    description: Benchmark and analysis suite for Raft clusters
    repository: { owner: raftmark, name: homebrew-tap }
    skip_upload: true
    manpages: [man/raftmark.1.gz]
    completions:
      bash: completions/raftmark.bash
      zsh: completions/_raftmark
      fish: completions/raftmark.fish
    # One line: some versions of GoReleaser turn each line into a Ruby expression, of which only the last is shown.
    caveats: "raftmark is not notarized. If macOS refuses to open it, run: xattr -d com.apple.quarantine #{staged_path}/raftmark"

release:
  github: { owner: raftmark, name: raftmark }
  draft: true
  extra_files:
    - glob: bin/packages/homebrew/Casks/*.rb
