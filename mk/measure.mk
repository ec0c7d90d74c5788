# Measurements of single components and of other systems, profiles and comparisons.

ARMS         ?= kept
OF           ?=
ALSO         ?=
comma        := ,
ROUNDS       ?= 6
BENCHTIME    ?= 200ms
PROPOSERS    ?= 256
LOG          ?= pebble
SIZE         ?= 128
# The packages on the path of every command, each with a benchmark; see docs/measurements/write-path.md.
HOT          ?= raft raft/progress raft/replica transport/internal/wire storage/pebble kv server/resp loadgen
BENCH        ?= ^Benchmark(CoreReplicate|Pipeline|Propose|EncodeFrame|DecodeFrame|Append|Apply|Reader|Record)$$
BENCHSTAT    := $(call pinned,benchstat)

.PHONY: bench-core bench-storage bench-transport bench-redis bench-versus-quorum bench-versus-redis bench-generator
.PHONY: bench-store bench-compare test-overhead ab-campaign profile build-peers bench-peers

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

# -rounds N, as for bench-versus-redis, replaces the budget with a number of runs.
QUORUM_ARGS   = $(patsubst -rounds%,--runs%,$(patsubst --rounds%,--runs%,$(ARGS)))
QUORUM_LENGTH = $(if $(filter -rounds% --rounds%,$(ARGS)),-w 200ms -d 2s,--budget 5m)

bench-versus-quorum: build ## compare write throughput with etcd and with Redis with WAITAOF (5 minutes, on Linux); ARGS='--set confirm=wait' uses WAIT, and ARGS='-rounds 5' measures five rounds
	$(BIN) bench capacity --system raftmark,redis,etcd --set round_trips=2 -c 1,64 $(QUORUM_LENGTH) $(QUORUM_ARGS)

bench-versus-redis: build ## run redis-benchmark in interleaved slices against raftmark and a Redis primary with two replicas (2 to 4 minutes, on an idle Linux host); ALSO=path adds another build
	$(SHARED) $(GO) test -v -count=1 -tags campaign -run '^TestVersusRedis$$' -timeout 0 ./bench/system/testbed \
		-builds $(CURDIR)/$(BIN)$(if $(ALSO),$(comma)$(abspath $(ALSO))) $(ARGS)

bench-store: build ## measure a fill with large values, GET and CAS on a large state, and a snapshot transfer (6 minutes with two builds, on an idle Linux host); ALSO=path adds another build, and ARGS='-run Store/fill' selects fill, state or snapshot
	$(SHARED) $(GO) test -v -count=1 -tags campaign -run '^TestStore$$' -timeout 0 ./bench/system/testbed \
		-builds $(CURDIR)/$(BIN)$(if $(ALSO),$(comma)$(abspath $(ALSO))) $(ARGS)

bench-generator: ## measure the maximum rate of the load generator on one core, alone and against a no-op server (1 minute)
	$(GO) test ./loadgen -run '^$$' -bench '^BenchmarkNullTarget$$' -benchtime=1x
	$(GO) test ./loadgen/resp -run '^$$' -bench '^BenchmarkGenerator$$' -benchtime=1x

bench-compare: ## compare the write-path benchmarks with REF=main using benchstat, in ROUNDS=6 alternating rounds; HOT=bench BENCH=ClosedLoop measures the whole path
	@dir=$$(mktemp -d) && trap 'git worktree remove --force "$$dir/tree"; rm -rf "$$dir"' EXIT && \
	git worktree add --quiet --detach "$$dir/tree" '$(or $(REF),main)' && mkdir -p results && \
	for pkg in $(HOT); do name=$$(echo $$pkg | tr / -); \
		test ! -d "$$dir/tree/$$pkg" || (cd "$$dir/tree" && $(GO) test -c -o "$$dir/old-$$name" ./$$pkg) || exit 1; \
		$(GO) test -c -o "$$dir/new-$$name" ./$$pkg || exit 1; \
	done && for round in $$(seq $(ROUNDS)); do for pkg in $(HOT); do for side in old new; do \
		name=$$side-$$(echo $$pkg | tr / -); test -x "$$dir/$$name" || continue; \
		(cd $$pkg && "$$dir/$$name" -test.run '^$$' -test.bench '$(BENCH)' -test.benchmem -test.benchtime $(BENCHTIME)) \
			>> "$$dir/$$side.txt" || exit 1; \
	done; done; done && cp "$$dir/old.txt" results/bench-old.txt && cp "$$dir/new.txt" results/bench-new.txt && \
	$(BENCHSTAT) old=results/bench-old.txt new=results/bench-new.txt > results/bench-compare.txt && \
	cat results/bench-compare.txt

test-overhead: build ## measure the cost of telemetry and of the live page with the test of raftmark ab (up to 10 minutes each); select with OF=Telemetry or OF=TheLivePage
	$(SHARED) $(GO) test -v -count=1 -tags campaign -run '^TestOverheadOf$(OF)' -timeout 0 ./cmd/raftmark/internal/ab/launch \
		-raftmark $(CURDIR)/$(BIN) $(ARGS)

ab-campaign: ## measure the error rates of raftmark ab with injected slowdowns (at most 3 hours); ARGS="-plants tail-only -runs 2 -record 0"; writes results/ab-campaign
	$(GO) test -v -count=1 -tags campaign -run '^TestCampaign$$' -timeout 0 ./cmd/raftmark/internal/ab/campaign \
		-out $(CURDIR)/results/ab-campaign $(ARGS)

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
	cd bench/peers && $(GO) build $(BUILDFLAGS) -buildvcs=$(BUILDVCS) -o ../../bin/raftmark-peers ./cmd/raftmark-peers

bench-peers: build-peers ## compare other Raft libraries with raftmark and the baseline (10 minutes, on an idle host); ARGS="--runs 5"
	bin/raftmark-peers $(ARGS)
