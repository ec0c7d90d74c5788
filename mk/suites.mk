# The longer test suites, and the checks that need other programs or modules.

SEED         ?= 1
HOURS        ?= 8
MINUTES      ?= 10
VALUE        ?= 1024
STATE_MB     ?= 1000
TIMES        ?= 20
MUTANTS      ?=
TIME         ?= 60s
FUZZ         ?=

# All fuzz targets as FILE:NAME, whatever build tags their files have, in order.
TARGETS       = grep -rH --include='*_test.go' '^func Fuzz' . | sed -n 's/^\(.*\):func \(Fuzz[A-Za-z0-9]*\).*/\1:\2/p' | \
	grep '$(FUZZ)' | sort

# The packages that have sweeps, see storage/sweep.
SWEPT         = $(shell grep -rl --include='*_test.go' 'func TestSweep' . | xargs -n 1 dirname | sort -u)

.PHONY: repeat test-storage test-hostile test-memory test-catch-up test-explain test-explain-etcd test-what-if fuzz
.PHONY: soak mutants lint-workflows test-peers test-peers-quick check-systems check-deploy check-page check-live

repeat: ## find flaky tests: run PKG=./... TIMES=20 times under CPU load (hours); logs go to results/repeat
	$(SHARED) .ci/repeat $(TIMES) $(PKG)

.PHONY: test-pairs
test-pairs: ## run a pairwise covering set of benchmark features, each through report, compare and publish (over half an hour)
	$(GOTEST) -vet=off -count=1 -timeout 1h -run '^TestFeaturesCombine$$' ./cmd/raftmark -all-pairs

.PHONY: accuracy
accuracy: build ## compare raftmark's numbers with a reference server's record (20 minutes, on an idle Linux host); select with ARGS='-cases outage'
	$(GO) run $(BUILDFLAGS) ./tools/accuracy -program $(BIN) $(ARGS)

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
	$(GO) test -v -count=1 -timeout 2h -run '^TestLeaderMemoryIsBoundedWithPausedFollower$$' ./bench/cluster

test-catch-up: ## measure disk and memory use while an empty follower catches up under load; STATE_MB=1000, VALUE=1024 bytes per write
	RAFTMARK_CATCH_UP_MB=$(STATE_MB) RAFTMARK_MEMORY_VALUE=$(VALUE) \
	$(SHARED) $(GO) test -v -count=1 -timeout 2h -run '^TestCatchUpUnderLoad$$' ./bench/cluster

test-explain: build ## run the blind test of the diagnosis from SEED=1, or the runs that match PLANTS (10 minutes, as root on an idle host); writes results/explain-SEED/diagnosis.md
test-explain-etcd: build ## run the blind test on the etcd on PATH (7 minutes); adds that version to the same page
test-explain test-explain-etcd:
	$(if $(filter-out 100,$(RUNS)),$(warning RUNS=$(RUNS) is ignored: the number of runs is fixed; select fewer with PLANTS, such as PLANTS=-1))
	$(GO) build $(BUILDFLAGS) -o bin/blind ./tools/blind
	@status=0; bin/blind record results/explain-$(SEED) $(BIN) $(if $(filter %-etcd,$@),etcd,raftmark) $(SEED) '$(PLANTS)' || status=$$?; \
	bin/blind score results/explain-$(SEED) > results/explain-$(SEED)/diagnosis.md || status=$$?; \
	cat results/explain-$(SEED)/diagnosis.md; exit $$status

test-what-if: build ## compare what-if predictions with real runs of 20 settings from SEED=1 (5 minutes, on an idle host); writes WHAT_IF_DIR=results/what-if-SEED
	$(GO) run $(BUILDFLAGS) ./tools/whatifcheck $(or $(WHAT_IF_DIR),results/what-if-$(SEED)) $(BIN) $(SEED)

fuzz: ## run each fuzz target for TIME=60s; select with FUZZ=Decode; writes results/fuzz.md
	@test -n "$$($(TARGETS))" || { echo 'make fuzz: FUZZ=$(FUZZ) matches no fuzz target' >&2; exit 2; }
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

soak: build ## simulate for HOURS=8 with new seeds
	$(BIN) sim --from $$(date +%s)000 --seeds 1000000000 --time-limit $(HOURS)h --output results/soak $(ARGS)

mutants: ## run mutation tests of the Raft rules (about 30 minutes); select with MUTANTS=M06,M17
	@mkdir -p results
	$(SHARED) $(GO) test -vet=off -v -count=1 -tags mutants -run '^TestMutants$$' -timeout 2h ./sim/mutants \
		-mutants '$(MUTANTS)' -out $(CURDIR)/results/mutants.md

lint-workflows: ## check the GitHub workflows, and their use of action.yml, with actionlint
	$(call pinned,actionlint)

test-peers: ## vet and test the bench/peers module (3 minutes)
	cd bench/peers && $(GO) vet ./... && $(GO) mod tidy -diff && $(GO) test -count=1 -timeout 10m ./...

# All packages of that module, except the tests that restart every library.
PEERS_QUICK   = $$(echo "$$all" | grep -vE '/bench/peers(/disk)?$$')
# These depend on deadlines that a busy machine misses. make test-peers runs them.
PEERS_TIMED   = ^(TestLeaderKilledUnderLoad|TestLoadOfAllKindsVerifies|TestDeadlines)$$

test-peers-quick: ## run the quick tests of bench/peers, which need no installed server
	@echo 'Skipped, because a busy host misses their deadlines (make test-peers runs them): $(PEERS_TIMED)'
	cd bench/peers && $(GO) mod tidy -diff && all=$$($(GO) list ./...) && \
	$(GOTEST) $(TESTFLAGS) -skip '$(PEERS_TIMED)' $(PEERS_QUICK)

check-systems: build ## run raftmark system check with real etcd, Redis and NATS, and etcd over sshd (2 minutes); fetches missing servers; select with ARGS=etcd
	GO='$(GO)' GOFLAGS='$(TOOLFLAGS) $(shell $(GO) env GOFLAGS)' bash $(ROOT).ci/systems $(BIN) $(ARGS)

check-deploy: ## validate the manifests in deploy/ against the Kubernetes API types (2 minutes the first time)
	cd deploy/check && $(GO) vet $(TOOLFLAGS) ./... && $(GO) test $(TOOLFLAGS) -vet=off -count=1 ./...

check-page: ## check report pages in headless Chromium: accessibility, HTML, widths, themes, print (needs Node.js 26)
	.ci/check-page $(ARGS)

check-live: build site-lessons ## use the live page and play every lesson in headless Chromium (needs Node.js 26)
	.ci/check-page --live
