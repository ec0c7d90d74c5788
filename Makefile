# Works with GNU make 3.81 and newer, on Linux and macOS. All output goes to bin/ and results/.
# The specialist targets are in mk/.

# The directory of this file, with a trailing slash. It differs from the working directory under make -f.
ROOT         := $(dir $(lastword $(MAKEFILE_LIST)))

GO           ?= go
BIN          := bin/raftmark
PKG          ?= ./...
SEEDS        ?= 1000
ARGS         ?=
SCENARIO     ?= overview
RACEFLAGS    ?=
DIR          ?= $(shell ls -1d results/*-$(SCENARIO) $(if $(filter file,$(origin SCENARIO)),results/*-standard) 2>/dev/null \
	| sort -t- -k1,1 -k2r | tail -n 1)

# $(call pinned,NAME,FLAGS) runs a tool. Each has its own module file, because their dependencies conflict. To upgrade one:
#	go get -modfile=tools/pinned/NAME.mod -tool PACKAGE@VERSION
pinned        = $(GO) run $(2) '-modfile=$(CURDIR)/tools/pinned/$(1).mod' tool
GOVULNCHECK   = $(call pinned,govulncheck,$(TOOLFLAGS))
GOLANGCI      = $(call pinned,golangci-lint,$(TOOLFLAGS))

# The full suite runs in a random order, with the expensive invariants. The timeout is for one package. make vet is for vet.
TESTFLAGS    := -vet=off -shuffle=on -tags invariants -timeout 25m
# Many tests wait for processes and timers, so JOBS is above the number of cores. It limits both the packages and the
# tests of a package that run at once; need.Cluster limits the clusters. The compiler and the linker use the idle time,
# with one thread each, which saves a tenth of their CPU time. On a saturated host, further packages start later.
JOBS          = $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 2)))
SCHEDULING    = -p $(JOBS) -parallel $(JOBS) -toolexec 'nice env GOMAXPROCS=1'
# These packages mostly wait. They start first, because they would leave cores idle at the end.
FIRST         = $(if $(filter ./...,$(PKG)),./bench ./cmd/raftmark ./server ./storage/pebble ./storage/segments ./transport/quic)
# The wrapper prints each package when it finishes, then the SLOWEST tests and the totals. It hides the output of tests
# that pass; TESTER='go test -v' shows it.
TESTER       ?= $(GO) run github.com/raftmark/raftmark/tools/testreport $(GO) test -json

# Every build matches the packages and the published results, which have no cgo. Only the race detector needs it.
export CGO_ENABLED ?= 0

# The commit is stamped into the program wherever git can say it, whatever GOFLAGS says.
BUILDVCS     := $(shell git rev-parse HEAD >/dev/null 2>&1 && echo true || echo false)
# In an unpacked module, only the directory name has the version.
TRIMPATH     := $(if $(findstring /raftmark@v,$(CURDIR)),,-trimpath)
# Debug information takes an eighth of the compile time. Stack traces and profiles do not need it, but a debugger does:
# use make build DEBUG=1. The default build command of raftmark ab repeats these flags.
BUILDFLAGS    = $(TRIMPATH) $(if $(filter 1,$(DEBUG)),,-gcflags=all=-dwarf=false -ldflags=-w)
# With the same flags in the environment, make build, vet, lint, tests and the programs that they build share the build
# cache, also between clones.
SHARED        = GOFLAGS='$(strip $(BUILDFLAGS) $(TESTLIBS) $(shell $(GO) env GOFLAGS))'
# Code that is never measured compiles faster without inlining (-l) or optimization (-N). The last matching pattern
# applies, so tools still share the standard library with the other builds.
TOOLFLAGS    := -trimpath "-gcflags=all=-l -dwarf=false" -gcflags=std=-dwarf=false -ldflags=-w
PEERS_LIBS   := go.etcd.io go.opentelemetry.io go.uber.org github.com/lni github.com/jackc github.com/hashicorp/raft \
	github.com/grpc-ecosystem
TESTLIBS     := "-gcflags=github.com/redis/go-redis/...=-N -l -dwarf=false" \
	$(foreach lib,$(PEERS_LIBS),"-gcflags=$(lib)...=-l -dwarf=false")
GOTEST        = $(SHARED) $(TESTER)
# Fewer garbage collections save a sixth of the CPU time of the compiler and of tests. No measurement may inherit this.
build test test-all race-tests repeat test-peers-quick check-deploy vet cross-build: export GOGC = 400
# These hold all packages in memory at once.
lint vuln cross: export GOGC = 400
lint vuln cross: export GOMEMLIMIT = 4GiB

.DEFAULT_GOAL := help
.PHONY: help help-all build test race race-tests race-sim vuln vet fmt lint cross tidy check sim bench bench-smoke
.PHONY: test-all cross-build report golden cover clean

# make help lists these targets, and make help-all every target that has a description.
MAIN_TARGETS := build test test-all check race fmt sim bench bench-smoke report clean
DESCRIBE      = awk -F ':.*\#\# ' -v only='$(1)' '/^[a-z-]+:.*\#\# / && (only == "" || index(" " only " ", " " $$1 " ")) \
	{ printf "  make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

help: ## list the main targets
	@$(call DESCRIBE,$(MAIN_TARGETS))
	@$(call DESCRIBE,help-all)

help-all: ## list all targets
	@$(call DESCRIBE,)

build: ## build bin/raftmark; DEBUG=1 adds debug information
	@test -x $(BIN) || echo 'The first build takes about 3 minutes, including downloads.'
	@mkdir -p bin
	$(GO) build $(BUILDFLAGS) -buildvcs=$(BUILDVCS) -o $(BIN) ./cmd/raftmark

# Shuffling would disable the test cache, and the tag invariants would compile Pebble and its importers again.
test: ## run the quick tests of every package; unchanged packages are cached; select with PKG=./raft/...
	$(GOTEST) -vet=off -short $(SCHEDULING) $(FIRST) $(PKG)

test-all: ## run all tests in a random order, with the expensive invariants and 50 simulated minutes
	$(GOTEST) $(TESTFLAGS) $(SCHEDULING) $(FIRST) $(PKG)

# By default, only packages with concurrency run under the race detector. Packages named in PKG always do.
RACED         = $(if $(filter ./...,$(PKG)),$$(GO='$(GO)' bash $(ROOT).ci/concurrent),'$(PKG)')

race: ## run the tests with the race detector, and 500 simulated minutes; select with PKG=./transport/... RACEFLAGS=-count=3
	@$(MAKE) --no-print-directory --keep-going -j 2 race-tests race-sim
	$(GOTEST) -vet=off -run 'Allocates' ./storage/pebble # the invariants allocate, too

# With the invariants, these packages of Pebble overwrite their buffers byte by byte, which is slow under the race
# detector. Races inside them go undetected. Without intrinsics, the detector still sees their atomic operations.
UNRACED      := $(foreach package,internal/cache vfs,\
	'-gcflags=github.com/cockroachdb/pebble/v2/$(package)=-race=false -d=ssa/intrinsics/off -dwarf=false')

# By default, the race detector sleeps for a second when a process exits, and the tests start hundreds.
# Without the tag pebblegozstd, cgo would compile a C library that raftmark does not use.
# The allocator's size-specialized functions do not tell the detector that memory is reused. The compiler would call
# them in the UNRACED packages, whose objects would then seem to race with their predecessors.
# With -exec, the programs that tests build reuse the cache of make build.
race-tests:
	packages=$(RACED) && \
	GORACE="atexit_sleep_ms=50 $$GORACE" CGO_ENABLED=1 GOEXPERIMENT=nosizespecializedmalloc \
		$(GOTEST) -race -exec 'env -u GOEXPERIMENT CGO_ENABLED=$(CGO_ENABLED)' \
		$(UNRACED) $(TESTFLAGS) -tags invariants,pebblegozstd $(SCHEDULING) $(RACEFLAGS) $(FIRST) $$packages

# A simulation has one goroutine and no real timers. At the lowest priority, it runs while the other tests wait.
race-sim:
	nice -n 19 env $(GOTEST) -vet=off -run '^(TestSeeds|TestCrashAtEveryPoint)$$' -timeout 1h ./sim -long

# govulncheck has no exit code for an unreachable database. On a host without Internet access, only its message tells.
# .ci/run names a file in SKIPPED to learn of that case.
vuln: ## check for known vulnerabilities; skips if the default database is unreachable; GOVULNDB=URL names another one
	@out=$$(mktemp) && status=0; $(SHARED) $(GOVULNCHECK) $(if $(GOVULNDB),-db '$(GOVULNDB)') ./... >$$out 2>&1 || status=$$?; cat $$out; \
	if [ $$status -ne 0 ] && [ -z '$(GOVULNDB)$(RAFTMARK_REQUIRE_VULNDB)' ] && grep -q 'fetching vulnerabilities' $$out; then \
		echo 'note: the vulnerability database is unreachable, so nothing was checked' | tee $(if $(SKIPPED),'$(SKIPPED)'); status=0; \
	fi; rm -f $$out; exit $$status

vet: ## run go vet with all build tags, also on bench/peers
	$(SHARED) $(GO) vet -tags invariants,campaign,mutants ./...
	cd bench/peers && $(SHARED) $(GO) vet -tags invariants ./...

fmt: ## format all Go files
	gofmt -l -w $$(git ls-files -co --exclude-standard '*.go')

lint: ## run golangci-lint with .golangci.yml, also on new code in bench/peers
	$(SHARED) $(GOLANGCI) run ./...
	cd bench/peers && $(SHARED) $(GOLANGCI) run ./...

CROSSCHECK    = $(GO) run $(BUILDFLAGS) ./tools/crosscheck

cross: ## type-check for linux/arm64, macOS and WebAssembly
	$(CROSSCHECK) linux/arm64 ./...
	$(CROSSCHECK) darwin/arm64 ./...
	$(CROSSCHECK) js/wasm ./cmd/raftmark/internal/learn/wasm

# The code is never run, so it needs neither optimization nor debug information, which take a third of the time.
CROSSFLAGS    = $(TRIMPATH) -gcflags='all=-N -l -dwarf=false' -ldflags=-s

cross-build: ## build for linux/arm64, and vet for macOS and WebAssembly (6 minutes the first time)
	GOOS=linux GOARCH=arm64 $(GO) build $(CROSSFLAGS) ./...
	GOOS=darwin GOARCH=arm64 $(GO) vet $(CROSSFLAGS) ./...
	GOOS=js GOARCH=wasm $(GO) vet $(TRIMPATH) ./cmd/raftmark/internal/learn/wasm

tidy: ## check that go.mod and go.sum are tidy
	$(GO) mod tidy -diff

check: vet lint cross tidy test-all ## run the checks that must pass before a commit

sim: build ## simulate SEEDS=1000 clusters for one virtual minute each; a failure prints the command that reproduces it
	$(BIN) sim --seeds $(SEEDS) $(ARGS)

bench: build ## measure latency, throughput, batching and failover (about 4 minutes on 2 cores); select with SCENARIO=failover ARGS="-r 500/s"
	$(BIN) bench $(SCENARIO) $(ARGS)

bench-smoke: build ## run a short first benchmark (under a minute)
	@bash $(ROOT).ci/smoke $(BIN) $(ARGS)

report: build ## regenerate the report of the result in DIR (default: the newest result of SCENARIO)
	@test -n "$(DIR)" || { echo "make report: DIR is not set and results/ has none of $(SCENARIO); run make bench" >&2; exit 2; }
	$(BIN) report $(DIR)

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

include $(ROOT)mk/suites.mk $(ROOT)mk/measure.mk $(ROOT)mk/release.mk
