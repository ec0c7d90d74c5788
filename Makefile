# Works with GNU make 3.81 and newer, on Linux and macOS. All output goes to bin/ and results/.

GO           ?= go
BIN          := bin/raftmark
PKG          ?= ./...
SEEDS        ?= 1000
SEED         ?= 1
HOURS        ?= 8
MINUTES      ?= 10
VALUE        ?= 1024
TIMES        ?= 20
MUTANTS      ?=
ARMS         ?= kept
TIME         ?= 60s
FUZZ         ?=
OF           ?=
ARGS         ?=
ALSO         ?=
comma        := ,
# make bench runs the overview. ARGS that change a scenario or its output apply to the standard scenario alone.
SCENARIO     ?= $(if $(filter-out --dry-run --quiet -q,$(ARGS)),standard,overview)
REF          ?= main
ROUNDS       ?= 6
RACEFLAGS    ?=
BENCHTIME    ?= 200ms
PROPOSERS    ?= 256
LOG          ?= pebble
SIZE         ?= 128
DIRS         ?=
WRITE        ?=
STATE_MB     ?= 1000
PUBLISH      ?=
DIR          ?= $(shell ls -1d results/*-$(SCENARIO) $(if $(filter file,$(origin SCENARIO)),results/*-standard) 2>/dev/null \
	| sort -t- -k1,1 -k2r | tail -n 1)
# The packages on the path of every command, each with a benchmark; see docs/measurements/write-path.md.
HOT          ?= raft raft/progress raft/replica transport/wire storage/pebble kv server/resp loadgen
BENCH        ?= ^Benchmark(CoreReplicate|Pipeline|Propose|EncodeFrame|DecodeFrame|Append|Apply|Reader|Record)$$
BENCHSTAT    := $(GO) run golang.org/x/perf/cmd/benchstat@v0.0.0-20230113213139-801c7ef9e5c5
GOVULNCHECK  := $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.9.0
GORELEASER   := $(GO) run github.com/goreleaser/goreleaser/v2@v2.17.0
GOLANGCI     := $(GO) run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.15.0

# Tests run in a random order, with the expensive invariants. The timeout is for one package. make vet is for vet.
TESTFLAGS    := -vet=off -shuffle=on -tags invariants -timeout 25m
# Many tests wait for processes and timers, so two more packages run than there are cores. The compiler and the linker
# have a low priority: they use the idle time, and on a saturated host further packages start later.
JOBS          = $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
SCHEDULING    = -p $(JOBS) -toolexec nice
# These slow packages come last in alphabetical order, where they would leave cores idle. They start first instead.
FIRST         = $(if $(filter ./...,$(PKG)),./server ./storage/pebble ./storage/segments ./transport/quic)
# .ci/run sets this to a wrapper of go test that also lists the skipped tests.
TESTER       ?= $(GO) test

# Every build matches the packages and the published results, which have no cgo. Only the race detector needs it.
export CGO_ENABLED ?= 0

# The commit is stamped into the program wherever git can say it, whatever GOFLAGS says.
BUILDVCS     := $(shell git rev-parse HEAD >/dev/null 2>&1 && echo true || echo false)
# In an unpacked module, only the directory name has the version.
TRIMPATH     := $(if $(findstring /raftmark@v,$(CURDIR)),,-trimpath)
# With the same flags in the environment, make build, vet, lint, tests and the programs that they build share the build
# cache, also between clones.
SHARED        = GOFLAGS='$(strip $(shell $(GO) env GOFLAGS) $(TRIMPATH))'
GOTEST        = $(SHARED) $(TESTER)
# Fewer garbage collections save a sixth of the CPU time of the compiler and of tests. No measurement may inherit this.
test race-tests repeat test-peers-quick vet cross: export GOGC = 400

# All fuzz targets as FILE:NAME, whatever build tags their files have, in order.
TARGETS       = grep -rH --include='*_test.go' '^func Fuzz' . | sed -n 's/^\(.*\):func \(Fuzz[A-Za-z0-9]*\).*/\1:\2/p' | \
	grep '$(FUZZ)' | sort

# The packages that have sweeps, see storage/sweep.
SWEPT         = $(shell grep -rl --include='*_test.go' 'func TestSweep' . | xargs -n 1 dirname | sort -u)

.DEFAULT_GOAL := help
.PHONY: help build test repeat test-storage test-hostile test-memory test-catch-up test-explain test-explain-etcd test-what-if vet vuln fmt lint cross tidy check race fuzz sim soak mutants bench bench-smoke bench-core bench-storage bench-transport bench-redis bench-generator build-peers bench-peers test-peers test-peers-quick bench-compare profile report golden cover clean

# make help lists these targets, and make help-all every target that has a description.
MAIN_TARGETS := build test check race fmt sim bench bench-smoke report clean
DESCRIBE      = awk -F ':.*\#\# ' -v only='$(1)' '/^[a-z-]+:.*\#\# / && (only == "" || index(" " only " ", " " $$1 " ")) \
	{ printf "  make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: help-all
help: ## list the main targets
	@$(call DESCRIBE,$(MAIN_TARGETS))
	@$(call DESCRIBE,help-all)

help-all: ## list all targets
	@$(call DESCRIBE,)

build: ## build bin/raftmark
	@test -x $(BIN) || echo 'The first build takes about 2 minutes.'
	@mkdir -p bin
	$(GO) build $(TRIMPATH) -buildvcs=$(BUILDVCS) -o $(BIN) ./cmd/raftmark

test: ## run all tests, including 50 simulated minutes (5 to 8 minutes on 2 cores)
	@echo 'Results appear in package order, so there is no output until the first package has finished.'
	$(GOTEST) $(TESTFLAGS) $(SCHEDULING) $(FIRST) $(PKG)

# By default, only packages with concurrency run under the race detector. Packages named in PKG always do.
RACED         = $(if $(filter ./...,$(PKG)),$$(GO='$(GO)' bash .ci/concurrent),$(PKG))

race: ## run the tests with the race detector, and 500 simulated minutes; select with PKG=./transport/... RACEFLAGS=-count=3
	@$(MAKE) --no-print-directory --keep-going -j 2 race-tests race-sim
	$(GOTEST) -vet=off -run 'Allocates' ./storage/pebble # the invariants allocate, too

# By default, the race detector sleeps for a second when a process exits, and the tests start hundreds.
# With -exec, the programs that tests build reuse the cache of make build.
.PHONY: race-tests race-sim
race-tests:
	GORACE="atexit_sleep_ms=50 $$GORACE" CGO_ENABLED=1 $(GOTEST) -race -exec 'env CGO_ENABLED=$(CGO_ENABLED)' \
		$(TESTFLAGS) $(RACEFLAGS) $(FIRST) $(RACED)

# A simulation has one goroutine and no real timers. At the lowest priority, it runs while the other tests wait.
race-sim:
	nice -n 19 env $(GOTEST) -vet=off -run '^(TestSeeds|TestCrashAtEveryPoint)$$' -timeout 1h ./raft/sim -long

repeat: ## find flaky tests: run PKG=./... TIMES=20 times under CPU load (hours); logs go to results/repeat
	$(SHARED) .ci/repeat $(TIMES) $(PKG)

test-storage: ## run the full crash, fault and corruption sweeps of storage (10 to 20 minutes on 2 cores; stops after 30)
	@rm -rf results/storage && mkdir -p results/storage
	@status=0; \
	RAFTMARK_STORAGE=long RAFTMARK_STORAGE_ROWS=$(CURDIR)/results/storage RAFTMARK_STORAGE_UNTIL=$$(($$(date +%s) + 1800)) \
	$(GO) test -count=1 -p 1 -timeout 31m -run '^TestSweep' $(SWEPT) || status=$$?; \
	{ printf '| sweep | cases | crash clones | faults | outcomes | seconds |\n|---|---|---|---|---|---|\n'; \
	cat results/storage/*.row; } > results/storage.md || status=1; \
	cat results/storage.md; exit $$status

test-hostile: ## run the full tests with hostile peers and clients (at most 10 minutes on 2 cores)
	@rm -rf results/hostile && mkdir -p results/hostile
	@status=0; \
	RAFTMARK_HOSTILE=long RAFTMARK_HOSTILE_ROWS=$(CURDIR)/results/hostile \
	$(GO) test -count=1 -p 1 -timeout 4m -run '^TestHostile' ./transport/tcp ./transport/quic ./server ./storage/snapshot || status=$$?; \
	{ printf '| hostile party | over | bound | measured | meanwhile |\n|---|---|---|---|---|\n'; \
	cat results/hostile/*.row; } > results/hostile.md || status=1; \
	cat results/hostile.md; exit $$status

test-memory: ## measure a loaded leader's memory and disk use with a follower stopped for MINUTES=10, VALUE=1024 bytes per write; writes results/memory.md
	@mkdir -p results
	RAFTMARK_MEMORY_MINUTES=$(MINUTES) RAFTMARK_MEMORY_VALUE=$(VALUE) RAFTMARK_MEMORY_OUT=$(CURDIR)/results \
	$(GO) test -v -count=1 -timeout 2h -run '^TestMemoryOfALeaderWithAStoppedFollower$$' ./bench/cluster

test-catch-up: ## measure disk and memory use while an empty follower catches up under load; STATE_MB=1000, VALUE=1024 bytes per write
	RAFTMARK_CATCH_UP_MB=$(STATE_MB) RAFTMARK_MEMORY_VALUE=$(VALUE) \
	$(GOTEST) -v -count=1 -timeout 2h -run '^TestCatchUpUnderLoad$$' ./bench/cluster

test-explain: build ## run the blind test of the diagnosis from SEED=1, or the runs that match PLANTS (10 minutes, as root on an idle host); writes results/explain-SEED/diagnosis.md
test-explain-etcd: build ## run the blind test on etcd, which must be on PATH (5 minutes); adds to the same page
test-explain test-explain-etcd:
	$(if $(filter-out 100,$(RUNS)),$(warning RUNS=$(RUNS) is ignored: the number of runs is fixed; select fewer with PLANTS, such as PLANTS=-1))
	$(GO) build $(TRIMPATH) -o bin/blind ./internal/testkit/blind
	@status=0; bin/blind record results/explain-$(SEED) $(BIN) $(if $(filter %-etcd,$@),etcd,raftmark) $(SEED) '$(PLANTS)' || status=$$?; \
	bin/blind score results/explain-$(SEED) > results/explain-$(SEED)/diagnosis.md || status=$$?; \
	cat results/explain-$(SEED)/diagnosis.md; exit $$status

test-what-if: build ## compare what-if predictions with real runs of 20 settings from SEED=1 (5 minutes, on an idle host); writes WHAT_IF_DIR=results/what-if-SEED
	$(GO) run $(TRIMPATH) ./internal/testkit/whatifcheck $(or $(WHAT_IF_DIR),results/what-if-$(SEED)) $(BIN) $(SEED)

vuln: ## check for known vulnerabilities; only prints a note if the database (GOVULNDB) is unreachable
	@out=$$(mktemp) && status=0; $(GOVULNCHECK) ./... >$$out 2>&1 || status=$$?; cat $$out; \
	if [ $$status -ne 0 ] && grep -q 'fetching vulnerabilities' $$out; then \
		echo 'note: the vulnerability database is unreachable, so nothing was checked'; status=0; \
	fi; rm -f $$out; exit $$status

vet: ## run go vet
	$(SHARED) $(GO) vet -tags invariants ./...

fmt: ## format all Go files
	gofmt -l -w $$(git ls-files -co --exclude-standard '*.go')

lint: ## run golangci-lint with .golangci.yml
	$(SHARED) $(GOLANGCI) run ./...

# The code is never run, so it needs neither optimization nor debug information, which take a third of the time.
CROSSFLAGS    = $(TRIMPATH) -gcflags='all=-N -l -dwarf=false' -ldflags=-s

cross: ## build for linux/arm64, and vet for macOS and WebAssembly
	GOOS=linux GOARCH=arm64 $(GO) build $(CROSSFLAGS) ./...
	GOOS=darwin GOARCH=arm64 $(GO) vet $(CROSSFLAGS) ./...
	GOOS=js GOARCH=wasm $(GO) vet $(TRIMPATH) ./internal/commands/learn/wasm

tidy: ## check that go.mod and go.sum are tidy
	$(GO) mod tidy -diff

check: vet lint cross tidy test ## run the checks that must pass before a commit

fuzz: ## run each fuzz target for TIME=60s; select with FUZZ=Decode; writes results/fuzz.md
	@mkdir -p results; status=0; \
	printf '| package | target | executions | found | seconds |\n|---|---|---|---|---|\n' > results/fuzz.md; \
	for at in $$($(TARGETS)); do \
		file=$${at%:*}; name=$${at#*:}; begin=$$(date +%s); found=nothing; \
		tags=$$(sed -n 's,^//go:build ,,p' "$$file" | sed 's/![a-z0-9_]*//g' | tr -cs 'a-z0-9_\n' ','); \
		$(GO) test -tags "invariants,$$tags" -run '^$$' -fuzz "^$$name\$$" -fuzztime $(TIME) -fuzzminimizetime 20x \
			"$$(dirname "$$file")" > results/fuzz.log 2>&1 || { status=1; found='**a failure**'; cat results/fuzz.log; }; \
		execs=$$(sed -n 's/.*execs: \([0-9]*\).*/\1/p' results/fuzz.log | tail -n 1); \
		printf '| %s | %s | %s | %s | %s |\n' "$$(dirname "$$file")" "$$name" "$${execs:-0}" "$$found" \
			$$(($$(date +%s) - begin)) | tee -a results/fuzz.md; \
	done; exit $$status

sim: build ## simulate SEEDS=1000 clusters for one virtual minute each; a failure prints the command that reproduces it
	$(BIN) sim --seeds $(SEEDS) $(ARGS)

soak: build ## simulate for HOURS=8 with new seeds
	$(BIN) sim --from $$(date +%s)000 --seeds 1000000000 --for $(HOURS)h --out results/soak $(ARGS)

mutants: ## run mutation tests of the Raft rules (about 30 minutes); select with MUTANTS=M06,M17
	@mkdir -p results
	$(GO) test -v -count=1 -tags mutants -run '^TestMutants$$' -timeout 2h ./raft/sim/mutants \
		-mutants '$(MUTANTS)' -out $(CURDIR)/results/mutants.md

bench: build ## measure throughput, batching, pipelining and failover (about 8 minutes on 2 cores); select with SCENARIO=failover ARGS="-r 500/s"
	$(BIN) bench $(SCENARIO) $(ARGS)

bench-smoke: build ## run a short first benchmark (under a minute)
	@$(BIN) bench quick $(ARGS) || { code=$$?; test $$code -eq 5 || exit $$code; \
		echo 'cluster, kills and checks worked; only the latencies are no measurement, for the reasons above'; }

bench-core: build ## measure the closed-loop commit throughput of the replicated log with 1 to 1024 proposers
	$(BIN) bench closed $(ARGS)

bench-storage: ## measure the effect of each Pebble tuning on the log (5 minutes, on an idle host); select others with ARMS=syncs or ARMS=tried
	@mkdir -p results
	$(GO) test -count=1 -timeout 10m ./storage/pebble \
		-tunings $(CURDIR)/results/bench-storage.md -tunings-arms '$(ARMS)'

bench-transport: build ## measure the transports without Raft (4 minutes, on an idle host); docs/measurements/transports.md quotes the published result
	$(BIN) bench transport -o results/$$(date -u +%Y%m%dT%H%M%SZ)-transport $(ARGS)

bench-redis: build ## compare redis-benchmark with the load generator in alternating closed loops on one cluster (2 minutes, on an idle host)
	@dir=$$(mktemp -d) && trap '$(BIN) cluster down --dir "$$dir"; rm -rf "$$dir"' EXIT && \
	$(BIN) cluster up --detach --dir "$$dir" >"$$dir/up.txt" && \
	targets=$$($(BIN) cluster status --dir "$$dir" | awk '$$1 ~ /^[0-9]+$$/ { printf "%s%s", sep, $$(NF-2); sep = "," }') && \
	$(GO) test ./loadgen/resp -run '^$$' -bench '^BenchmarkBesideRedisBenchmark$$' -benchtime=1x -redis-targets "$$targets"

.PHONY: bench-versus-redis bench-versus-quorum
bench-versus-quorum: build build-peers ## compare write throughput with etcd and with Redis and WAIT (4 minutes, on an idle Linux host)
	$(GOTEST) -v -count=1 -tags campaign -run '^TestVersusQuorum$$' -timeout 0 ./internal/harness/testbed \
		-builds $(CURDIR)/$(BIN) -peers $(CURDIR)/bin/raftmark-peers $(ARGS)

bench-versus-redis: build ## run redis-benchmark alternately against raftmark and a Redis primary with two replicas (4 minutes, on an idle Linux host); ALSO=path adds another build
	$(GOTEST) -v -count=1 -tags campaign -run '^TestVersusRedis$$' -timeout 0 ./internal/harness/testbed \
		-builds $(CURDIR)/$(BIN)$(if $(ALSO),$(comma)$(abspath $(ALSO))) $(ARGS)

bench-generator: ## measure the maximum rate of the load generator on one core, alone and against a no-op server (1 minute)
	$(GO) test ./loadgen -run '^$$' -bench '^BenchmarkNullTarget$$' -benchtime=1x
	$(GO) test ./loadgen/resp -run '^$$' -bench '^BenchmarkGenerator$$' -benchtime=1x

bench-compare: ## compare the write-path benchmarks with REF=main using benchstat, in ROUNDS=6 alternating rounds; HOT=bench BENCH=ClosedLoop measures the whole path
	@dir=$$(mktemp -d) && trap 'git worktree remove --force "$$dir/tree"; rm -rf "$$dir"' EXIT && \
	git worktree add --quiet --detach "$$dir/tree" '$(REF)' && mkdir -p results && \
	for room in $(HOT); do name=$$(echo $$room | tr / -); \
		test ! -d "$$dir/tree/$$room" || (cd "$$dir/tree" && $(GO) test -c -o "$$dir/old-$$name" ./$$room) || exit 1; \
		$(GO) test -c -o "$$dir/new-$$name" ./$$room || exit 1; \
	done && for round in $$(seq $(ROUNDS)); do for room in $(HOT); do for side in old new; do \
		name=$$side-$$(echo $$room | tr / -); test -x "$$dir/$$name" || continue; \
		(cd $$room && "$$dir/$$name" -test.run '^$$' -test.bench '$(BENCH)' -test.benchmem -test.benchtime $(BENCHTIME)) \
			>> "$$dir/$$side.txt" || exit 1; \
	done; done; done && cp "$$dir/old.txt" results/bench-old.txt && cp "$$dir/new.txt" results/bench-new.txt && \
	$(BENCHSTAT) old=results/bench-old.txt new=results/bench-new.txt | tee results/bench-compare.txt

.PHONY: ab-campaign test-overhead lint-workflows
test-overhead: build ## measure the cost of telemetry and of the live page with the test of raftmark ab (up to 10 minutes each); select with OF=Telemetry or OF=TheLivePage
	$(GOTEST) -v -count=1 -tags campaign -run '^TestOverheadOf$(OF)' -timeout 0 ./internal/commands/abcluster \
		-raftmark $(CURDIR)/$(BIN) $(ARGS)

ab-campaign: ## measure the error rates of raftmark ab with injected slowdowns (at most 3 hours); ARGS="-plants tail-only -runs 2 -record 0"; writes results/ab-campaign
	$(GO) test -v -count=1 -tags campaign -run '^TestCampaign$$' -timeout 0 ./internal/commands/abcampaign \
		-out $(CURDIR)/results/ab-campaign $(ARGS)

lint-workflows: ## check the GitHub workflows, and their use of action.yml, with actionlint
	$(GO) run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

profile: ## profile the closed loop (CPU, allocations, locks, blocking) with LOG=pebble SIZE=128 PROPOSERS=256; writes results/profile
	@mkdir -p results/profile
	$(GO) test -c -o results/profile/bench.test ./bench
	cd bench && for of in cpu:-test.cpuprofile mem:-test.memprofile mutex:-test.mutexprofile block:-test.blockprofile trace:-test.trace; do \
		../results/profile/bench.test -test.run '^$$' -test.bench '^BenchmarkClosedLoop$$/^system=$(LOG)$$/^size=$(SIZE)$$/^proposers=$(PROPOSERS)$$' \
			-test.benchtime 3s -test.outputdir ../results/profile "$${of#*:}" "$${of%:*}.out" || exit 1; \
	done
	$(GO) tool pprof -top -nodecount 25 results/profile/bench.test results/profile/cpu.out
	$(GO) tool pprof -top -nodecount 15 -sample_index=alloc_objects results/profile/bench.test results/profile/mem.out

build-peers: ## build bin/raftmark-peers, which measures other Raft libraries and servers
	@mkdir -p bin
	cd bench/peers && $(GO) build -trimpath -buildvcs=$(BUILDVCS) -o ../../bin/raftmark-peers ./cmd/raftmark-peers

bench-peers: build-peers ## compare other Raft libraries with raftmark and the baseline (10 minutes, on an idle host); ARGS="--runs 5"
	bin/raftmark-peers $(ARGS)

test-peers: ## vet and test the bench/peers module (3 minutes)
	cd bench/peers && $(GO) vet ./... && $(GO) mod tidy -diff && $(GO) test -count=1 -timeout 10m ./...

# All packages of that module, except the tests that restart every library and those that mount a FUSE file system.
PEERS_QUICK   = $$($(GO) list ./... | grep -vE '/bench/peers(/disk)?$$')
# These depend on deadlines that a busy machine misses. make test-peers runs them.
PEERS_TIMED   = ^(TestLeaderKilledUnderLoad|TestLoadOfAllKindsVerifies|TestDeadlines)$$

test-peers-quick: ## run the quick tests of bench/peers, which need no installed server
	@echo 'Skipped, because a busy host misses their deadlines (make test-peers runs them): $(PEERS_TIMED)'
	cd bench/peers && $(GO) mod tidy -diff && $(GOTEST) $(TESTFLAGS) -skip '$(PEERS_TIMED)' $(PEERS_QUICK)

.PHONY: check-deploy
check-deploy: ## validate the manifests in deploy/ against the Kubernetes API types (2 minutes the first time)
	cd deploy/check && $(GO) vet ./... && $(GO) test -count=1 ./...

report: build ## regenerate the report of the result in DIR (default: the newest result of SCENARIO)
	@test -n "$(DIR)" || { echo "make report: DIR is not set and results/ has none of $(SCENARIO); run make bench" >&2; exit 2; }
	$(BIN) report $(DIR)

.PHONY: publish verify
publish: build ## add DIRS="results/A results/B" to docs/results and render its pages; use ARGS=--thin for long runs
	$(BIN) publish $(DIRS) --pack -o docs/results --title 'raftmark: published results' $(ARGS)

verify: build ## check the numbers in README.md and docs/ against the published results; WRITE=--write updates them
	$(BIN) verify --quiet $(WRITE) README.md docs/*.md docs/*/*.md
	$(BIN) publish --check docs/results

HUGO         ?= $(GO) run github.com/gohugoio/hugo@v0.162.1

.PHONY: site site-lessons check-site
site: ## build the manual, the lessons and the published results into bin/site; fails on a broken link (the first run compiles Hugo)
	rm -rf bin/site
	$(HUGO) build --config site/hugo.toml --panicOnWarning
	$(MAKE) site-lessons
	@echo 'open bin/site/index.html'

# The WebAssembly code is gzipped into a script, so that the page needs neither a server nor compression by its host.
site-lessons: ## build only the lessons, as a static page in bin/site/learn
	mkdir -p bin/site/learn
	cp reports/page/style.css internal/harness/clusterview/web/* internal/commands/learn/web/* bin/site/learn
	GOOS=js GOARCH=wasm $(GO) build -trimpath -ldflags=-s -o bin/lessons.wasm ./internal/commands/learn/wasm
	{ cat "$$($(GO) env GOROOT)/lib/wasm/wasm_exec.js" && printf 'window.lessonsWasm = "' && \
		gzip -9n < bin/lessons.wasm | base64 | tr -d '\n' && echo '";'; } > bin/site/learn/engine.js
	cp "$$($(GO) env GOROOT)/LICENSE" bin/site/learn/GO-LICENSE.txt

check-site: ## type-check the scripts of the site, the results index, the live page and the lessons (needs node and npm)
	npx --yes --package typescript@5.9.3 tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2022 \
		--moduleDetection force site/assets/search.js reports/site/side_by_side.js
	npx --yes --package typescript@5.9.3 tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --target es2022 \
		internal/harness/clusterview/web/*.js internal/commands/learn/web/*.js internal/harness/live/web/*.js

.PHONY: package test-package release-check
release-check: build ## fail if HEAD is slower than REF=v0.1.0, in the transports alone or as a cluster
	$(GO) test -v -count=1 -tags campaign -run '^TestTransportsKeepTheirSpeed$$' -timeout 0 ./internal/commands/abcampaign -base '$(REF)'
	$(BIN) ab --base '$(REF)' --new HEAD $(ARGS)

package: ## build archives, deb, rpm, checksums and a Homebrew formula in bin/packages; PUBLISH=yes releases a tag
	$(GORELEASER) release --clean $(if $(PUBLISH),,--snapshot)
	$(MAKE) test-package
	@cd bin/packages && echo 'built in bin/packages:' && ls -lh *.tar.gz *.deb *.rpm SHA256SUMS homebrew/*.rb | \
		awk '{ printf "  %6s  %s\n", $$5, $$NF }'

test-package: ## unpack the deb from bin/packages and run raftmark bench quick with it (1 minute)
	RAFTMARK_PACKAGES=$(CURDIR)/bin/packages $(GO) test -v -count=1 -run '^TestPackageMeasures$$' ./cmd/raftmark

.PHONY: check-page check-live
check-page: ## check report pages in headless Chromium: accessibility, HTML, widths, themes, print (needs node and npm)
	.ci/check-page $(ARGS)

check-live: build site-lessons ## use the live page and play every lesson in headless Chromium (needs node and npm)
	.ci/check-page --live

golden: ## regenerate golden files and generated pages; review the diff afterwards
	$(GO) test $$(grep -rl --include='*_test.go' 'flag.Bool("update"' . | xargs -n 1 dirname | sort -u) -update
	$(GO) test $$(grep -rl --include='*_test.go' 'cockroachdb/datadriven' . | xargs -n 1 dirname | sort -u) -rewrite

cover: ## measure test coverage; writes results/cover.html
	@mkdir -p results
	$(GO) test -tags invariants -coverpkg=./... -coverprofile=results/cover.out ./...
	$(GO) tool cover -func=results/cover.out | tail -n 1
	$(GO) tool cover -html=results/cover.out -o results/cover.html

clean: ## remove bin/, but not results/
	rm -rf bin
