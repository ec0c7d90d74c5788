# The published results, the site and the packages. See docs/contributing/release.md.

DIRS         ?=
WRITE        ?=
PUBLISH      ?=
SITE_TITLE   := raftmark: published results
GORELEASER   := $(call pinned,goreleaser)

.PHONY: publish verify site site-lessons check-site release-ref release-check package test-package

publish: build ## add DIRS="results/A results/B" to docs/results and render their Markdown reports; use ARGS=--thin for long runs
	$(BIN) publish $(DIRS) --pack -o docs/results --title '$(SITE_TITLE)' $(ARGS)
	site/prune-results.sh docs/results

verify: build ## check the numbers in README.md and docs/ against the published results; WRITE=--write updates them
	$(GO) run $(BUILDFLAGS) ./tools/verify $(WRITE) README.md docs/*.md docs/*/*.md
	$(BIN) publish --check docs/results

HUGO         ?= $(call pinned,hugo)

# Hugo reads a temporary copy of the tree, because rendering the results changes committed files. It needs the whole
# tree to check the links to source files.
SITE_SOURCES  = $(filter-out bin results raftmark-cluster raftmark-data . .. .git,$(wildcard * .*))

site: build ## build the manual, the lessons and the published results into bin/site; fails on a broken link (the first run compiles Hugo)
	rm -rf bin/site
	dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && cp -R $(SITE_SOURCES) "$$dir" && \
	$(BIN) publish -o "$$dir/docs/results" --title '$(SITE_TITLE)' && \
	$(HUGO) build --source "$$dir" --config site/hugo.toml --destination '$(CURDIR)/bin/site' --panicOnWarning
	$(MAKE) site-lessons
	@echo 'open bin/site/index.html'

# The WebAssembly code is gzipped into a script, so that the page needs neither a server nor compression by its host.
site-lessons: ## build only the lessons, as a static page in bin/site/learn
	mkdir -p bin/site/learn
	cp reports/page/style.css cmd/raftmark/internal/clusterview/web/* cmd/raftmark/internal/learn/web/* bin/site/learn
	GOOS=js GOARCH=wasm $(GO) build -trimpath -ldflags=-s -o bin/lessons.wasm ./cmd/raftmark/internal/learn/wasm
	{ cat "$$($(GO) env GOROOT)/lib/wasm/wasm_exec.js" && printf 'window.lessonsWasm = "' && \
		gzip -9n < bin/lessons.wasm | base64 | tr -d '\n' && echo '";'; } > bin/site/learn/engine.js
	cp "$$($(GO) env GOROOT)/LICENSE" bin/site/learn/GO-LICENSE.txt

check-site: ## type-check the scripts of the site, the results index, the live page and the lessons (needs Node.js 26)
	npx --yes --package typescript@7.1.2 tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2022 \
		--moduleDetection force site/assets/search.js reports/site/side_by_side.js
	npx --yes --package typescript@7.1.2 tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2022 \
		cmd/raftmark/internal/clusterview/web/*.js cmd/raftmark/internal/learn/web/*.js cmd/raftmark/internal/live/web/*.js

# RELEASE_BASE is REF as a Git revision. A release number without a tag is looked up in the table of the changelog.
if_commit     = $(shell git rev-parse -q --verify '$(1)^{commit}' >/dev/null && echo '$(1)')
listed_commit = $(shell awk -F '[|` ]+' '/^\| [0-9]/ && $$2 == "$(1)" { print $$3 }' CHANGELOG.md)
RELEASE_BASE  = $(or $(call if_commit,$(REF)),$(call if_commit,v$(REF)),$(call listed_commit,$(REF:v%=%)),$(REF))

# A commit that is compared with itself always passes. As in raftmark ab, A...B is the merge base.
release-ref:
	@test -n '$(REF)' || { echo 'make release-check: REF is not set; name the previous release, such as REF=v0.3.0' >&2; exit 2; }
	@base=$$($(if $(findstring ...,$(REF)),git merge-base $(wordlist 1,2,$(subst ..., ,$(REF)) HEAD),\
		git rev-parse -q --verify '$(RELEASE_BASE)^{commit}')) || \
		{ echo 'make release-check: REF=$(REF) is not a commit in this clone; CHANGELOG.md lists the releases' >&2; exit 2; }; \
	test "$$base" != "$$(git rev-parse HEAD)" || \
		{ echo 'make release-check: REF=$(REF) is the same commit as HEAD; name the previous release' >&2; exit 2; }

release-check: release-ref build cross-build ## fail if HEAD is slower than the previous release, such as REF=v0.3.0, in the transports alone or as a cluster
	$(GO) test -v -count=1 -tags campaign -run '^TestTransportsKeepTheirSpeed$$' -timeout 0 ./cmd/raftmark/internal/ab/campaign -base '$(RELEASE_BASE)'
	$(BIN) ab --base '$(RELEASE_BASE)' --new HEAD $(ARGS)

package: ## build archives, deb, rpm, checksums and a Homebrew cask in bin/packages; PUBLISH=yes releases a tag
	version=$$($(ROOT)packaging/snapshot-version) && \
	SNAPSHOT_VERSION=$$version $(GORELEASER) release --clean $(if $(PUBLISH),,--snapshot)
	$(MAKE) test-package
	@cd bin/packages && echo 'built in bin/packages:' && ls -lh *.tar.gz *.deb *.rpm SHA256SUMS homebrew/Casks/*.rb | \
		awk '{ printf "  %6s  %s\n", $$5, $$NF }'

test-package: ## unpack the deb from bin/packages and run raftmark bench quick with it (1 minute)
	RAFTMARK_PACKAGES=$(CURDIR)/bin/packages $(GO) test -v -count=1 -run '^TestDebianPackageRunsBenchmark$$' ./cmd/raftmark
