# Hubbub: `make` or `make help` lists what can be done.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
# Browser tests measure audio and need the CPU, so targets run serially even with -j, unless TOGETHER is set.
ifndef TOGETHER
.NOTPARALLEL:
endif
.DEFAULT_GOAL := help

# Arguments for `make run`, as in: make run ARGS='--listen=127.0.0.1:9000'
ARGS ?=
export FUZZTIME ?= 30s
# Property tests use a fixed seed, so that CI is reproducible. `make fuzz` draws new seeds.
export RAPID_SEED ?= 1
# Which tests run, as in: make test-go GO_TESTS='./room -run=Host', make e2e E2E='-g mute', make e2e-firefox E2E_FIREFOX='-t mute'
GO_TESTS ?=
E2E ?=
E2E_FIREFOX ?=
# ALL=yes adds the race detector, slow tests, Firefox, PostgreSQL, Redis and reverse proxies.
ALL ?=
# Scenarios and repetitions of `make bench`; `bin/bench/bench run --list` lists the scenarios.
BENCH ?=
RUNS ?= 3
BENCHFLAGS ?=

GOLANGCI_VERSION := 2.12.2
GOLANGCI := .cache/bin/golangci-lint-$(GOLANGCI_VERSION)

CADDY_VERSION := v2.11.9
CADDY := .cache/bin/caddy-$(CADDY_VERSION)

VERSITYGW_VERSION := v1.8.0
VERSITYGW := .cache/bin/s3-server-$(VERSITYGW_VERSION)

# Builds, tests and the linter have the same flags, so that each finds what another has compiled.
# Leaving out DWARF makes compiling and linking quicker (`go doc cmd/compile`, `go doc cmd/link`).
# Stack traces and profiles do not need it. For a debugger, build with `go build ./cmd/hubbub`.
# With gcstart, the compiler collects no garbage until its heap has 512 MB (`go tool compile -d help`), which saves 10 to
# 20 % of its CPU time. It does not change the output, and is left out for a compiler that does not know it.
COMPILER_FLAGS := $(strip -dwarf=false $(shell go tool compile -d help 2>/dev/null | grep -qw gcstart && echo -d=gcstart=512))
# go-redis takes the longest to compile, and over 40 % of that is inlining into thousands of wrappers of network calls.
BUILD_FLAGS := -trimpath -ldflags=-w '-gcflags=all=$(COMPILER_FLAGS)' '-gcflags=github.com/redis/go-redis/v9=$(COMPILER_FLAGS) -l'
export GOFLAGS := $(BUILD_FLAGS) $(filter-out $(BUILD_FLAGS),$(shell go env GOFLAGS 2>/dev/null))
# Without cgo the binary is static. Only the race detector needs cgo, and WITH_CGO turns it on for those commands.
export CGO_ENABLED := 0
WITH_CGO := CGO_ENABLED=1

# The commit is stamped from git, if this is a repository.
BUILDVCS := $(shell git rev-parse HEAD >/dev/null 2>&1 && echo true || echo false)

NPM_STAMP := web/node_modules/.package-lock.json
PAGE := web/dist/app/index.html
PAGE_SOURCES := $(shell find web/app web/client -type f -not -path '*/node_modules/*' -not -path '*/dist/*' -not -path '*/.svelte-check/*')

.PHONY: help
help: ## Build: List the targets
	@for group in Everyday Build Tests 'Release checks' Benchmarks; do \
		printf '\n%s\n' "$$group"; \
		sed -nE "s/^([a-z0-9-]+):.*## $$group: /  \1@/p" $(MAKEFILE_LIST) | tr @ '\t' | expand -t 19; \
	done

.PHONY: build
build: $(PAGE) ## Everyday: Build bin/hubbub with the embedded web app
	go build -buildvcs=$(BUILDVCS) -o bin/hubbub ./cmd/hubbub

.PHONY: ptt
ptt: ## Build: Build the archives of the push-to-talk program, which bin/hubbub then offers for download
	scripts/package-ptt bin/share/hubbub/downloads $$(cat cmd/hubbub/version.txt)

# Precompiles the slow packages that do not embed the web app.
.PHONY: compiled
compiled:
	go build ./cluster/... ./internal/... ./server/... ./service/... ./signaling/...

.PHONY: run
run: build ## Everyday: Build and serve on localhost; ARGS='--flag=value ...'
	@exec bin/hubbub serve $(ARGS)

# `sudo make install` after `make build` needs no Go for root.
PREFIX ?= /usr/local

.PHONY: install
install: ## Build: Install bin/hubbub, its systemd unit, man page and completions; PREFIX=FOLDER (default /usr/local)
	@test -x bin/hubbub || $(MAKE) build
	DESTDIR="$(DESTDIR)" MANUAL=yes scripts/install bin/hubbub "$(PREFIX)"

.PHONY: packages
packages: $(PAGE) ## Build: Build archives, .deb, images and the npm package in bin/packages; ARCHS=amd64
	BUILDVCS=$(BUILDVCS) scripts/packages

.PHONY: release
release: ## Build: Build all packages of a clean checkout, with checksums and notes; RELEASE=v1.2.3
	scripts/release "$(RELEASE)"

.PHONY: test-packages
test-packages: packages ## Release checks: Install each package and test a call with it (root, Debian)
	scripts/test-packages

.PHONY: cluster
cluster: build ## Build: Run three nodes and Redis on localhost; ARGS='--flag=value ...'
	@exec scripts/cluster $(ARGS)

.PHONY: test
test: test-prepared test-units test-static test-model e2e $(if $(ALL),e2e-firefox e2e-webkit) ## Everyday: Run the Go, TypeScript and Chromium tests; ALL=yes for everything that CI runs

# Downloads and compilation run in parallel.
.PHONY: test-prepared
test-prepared:
	$(MAKE) -j3 TOGETHER=yes test-deps $(PAGE) compiled

.PHONY: test-units
test-units:
	$(MAKE) -j2 TOGETHER=yes test-web test-go

.PHONY: test-static
test-static: build
	scripts/check-static bin/hubbub

.PHONY: test-all
test-all: ## Tests: Same as make test ALL=yes: race detector, slow tests, Firefox, PostgreSQL, Redis, proxies
	$(MAKE) test ALL=yes

.PHONY: test-under-load
test-under-load: ## Release checks: Run all tests ten times under CPU load, and count the failures
	scripts/test-under-load

.PHONY: coverage
coverage: $(PAGE) ## Tests: Report Go statement coverage (12 min)
	scripts/install-test-deps all
	scripts/coverage

.PHONY: fresh-machine
fresh-machine: ## Release checks: Test the README's commands on a clean Debian (root; 20 min)
	scripts/fresh-machine

.PHONY: test-deps
test-deps: ## Tests: Install missing test dependencies with apt-get; ALL=yes for all
	scripts/install-test-deps $(if $(ALL),all)

# `make lint` vets.
# With the race detector, a program waits a second before it ends (https://go.dev/doc/articles/race_detector#Options).
GO_TEST := GORACE="atexit_sleep_ms=0 $${GORACE-}" VERSITYGW=$(CURDIR)/$(VERSITYGW) go test -vet=off -parallel=8 -timeout=15m $(if $(ALL),,-short)

# CPU-bound, single-threaded packages such as SQLite are not instrumented: the race detector makes them several
# times slower. No package that uses sync.Map may be listed: the linker keeps one copy of each generic function,
# and an uninstrumented copy causes false reports.
RACE := -race $(patsubst %,-gcflags=%=-race=false,modernc.org/sqlite/lib compress/flate image/... golang.org/x/image/... hubbub/internal/imaging \
	golang.org/x/crypto/argon2 golang.org/x/crypto/blake2b)
# These start the server binary and take longest, so they run first.
WITH_SERVER := $(addprefix hubbub/,test/blackbox/cluster cmd/hubbub test/blackbox test/compatibility)
# These run without the race detector: they test the server binary, which has it, or have no concurrency. The
# access matrix repeats the requests of the other protocol tests in some 200 situations. Backups meet the race detector in
# the tests of the binary.
WITHOUT_RACE := $(WITH_SERVER) $(addprefix hubbub/,cluster/ownership cmd/internal/chat/plain cmd/internal/chat/screen cmd/apigen docs \
	internal/imaging internal/imaging/geotag room room/replica sfu/bandwidth sfu/rewrite sfu/opus sfu/relay/format sfu/sdp sfu/speech \
	sfu/video/encoding api/caller service/chat/push/webpush internal/cors internal/clientip \
	sfu/opus/ogg sfu/opus/oggopus cmd/archlint service/chat/conversation/tokenizer signaling/client/e2ee \
	test/protocol/access cmd/internal/backup cmd/internal/locate cmd/internal/settings)

# These encode and decode audio in real time, which takes the whole CPU under the race detector, so they run alone.
REAL_TIME := hubbub/test/protocol/media

# test/sizes belongs to `make sizes`.
TESTED = $(filter-out hubbub/test/sizes,$(shell go list ./...))

# These run only with ALL=yes, or when GO_TESTS names them: clusters of processes, the comparison with every release,
# the benchmark tool, and frozen features. Even a package whose tests are skipped takes seconds to compile and link.
SLOW_PACKAGES := $(addprefix hubbub/,test/blackbox/cluster test/compatibility test/protocol/media cmd/bench% \
	cmd/internal/backup% cmd/internal/chat% $(addprefix service/media/,broadcast% caption% phone% recording% transcript%))

# Tests mostly wait, so more packages run in parallel than there are CPUs. `go list -export` compiles everything
# first, without linking, so that compilation does not starve the media tests.
.PHONY: test-go
test-go: $(if $(ALL),$(VERSITYGW)) ## Tests: Go tests; GO_TESTS='./room -run=Host' for some, ALL=yes for all with the race detector
ifneq ($(GO_TESTS),)
	$(if $(ALL)$(filter -race,$(GO_TESTS)),$(WITH_CGO)) $(GO_TEST) $(if $(ALL),$(RACE)) $(GO_TESTS)
else ifneq ($(ALL),)
	$(WITH_CGO) go list -export $(RACE) ./... >/dev/null
	export TEST_SERVER_FLAGS='$(RACE)'; $(GO_TEST) -p=2 $(WITHOUT_RACE) & \
	trap 'kill $$! 2>/dev/null || true' EXIT; \
	$(WITH_CGO) $(GO_TEST) $(RACE) -p=3 $(filter-out $(WITHOUT_RACE) $(REAL_TIME),$(TESTED)) && wait $$! || { wait; exit 1; }
	$(WITH_CGO) $(GO_TEST) $(RACE) -parallel=4 $(REAL_TIME)
else
	$(GO_TEST) -p=5 $(filter-out $(SLOW_PACKAGES),$(WITH_SERVER) $(filter-out $(WITH_SERVER),$(TESTED)))
endif

.PHONY: test-web
test-web: $(NPM_STAMP) ## Tests: TypeScript unit tests
	cd web && npm test --workspaces --if-present

.PHONY: test-model
test-model: build ## Tests: Search generated steps for an unnamed listener; MODEL_SEED=7 MODEL_SECONDS=600 for others
	cd web/e2e && npm run model

.PHONY: e2e
e2e: build ## Tests: Quick Chromium tests; E2E='-g mute' for some, ALL=yes for all
	go build -o bin/test/helpers/encryptedecho ./test/helpers/encryptedecho
	cd web/e2e && npm run chromium -- $(if $(ALL),,--project=page) $(or $(E2E),$(if $(ALL),,--grep=@quick))

.PHONY: e2e-firefox
e2e-firefox: build ## Tests: Firefox tests, in a network namespace (root or sudo)
	go build -o bin/test/authority ./test/helpers/acme/authority
	cd web/e2e && ../../scripts/in-network-namespace ../../scripts/with-null-audio npm run firefox -- $(E2E_FIREFOX)

.PHONY: e2e-webkit
e2e-webkit: build ## Tests: Sign-in, chat and settings in WebKitGTK
	cd web/e2e && npm run webkit

.PHONY: kills
kills: ## Release checks: Kill servers and databases 200 times, and check that no acknowledged message is lost (10 min)
	go test -run=SurvivesKill -count=1 -timeout=60m ./cmd/hubbub -kills=100

MEASUREMENTS := first-load main-thread join-time first-picture lip-sync noise lossy-sound merged-sound listen-start call-conditions delay push-to-talk encryption

.PHONY: measure $(MEASUREMENTS)
measure: build ## Benchmarks: Measure in Chromium; WHAT=join-time, or another from web/e2e/README.md
ifneq ($(filter call-conditions delay push-to-talk,$(WHAT)),)
	$(if $(filter push-to-talk,$(WHAT)),go build -o bin/test/hubbub-ptt ./cmd/hubbub-ptt)
	cd web/e2e && $(if $(BINARY),BINARY=$(abspath $(BINARY))) ../../scripts/in-network-namespace \
		$(if $(IN_FIREFOX)$(filter delay push-to-talk,$(WHAT)),../../scripts/with-null-audio) \
		npm run conditions -- $(patsubst call-conditions,cases,$(WHAT))
else
	cd web/e2e && npm run measure -- $(or $(filter $(MEASUREMENTS),$(WHAT)),$(error set WHAT to one of: $(MEASUREMENTS)))
endif

# Each measurement is also a target.
$(MEASUREMENTS):
	$(MAKE) measure WHAT=$@

.PHONY: screenshots
screenshots: build ## Build: Regenerate the manual's images in docs/images (needs pngquant and an emoji font)
	@test -n "$$(fc-list :color=true)" || { echo 'Install a color emoji font, such as fonts-noto-color-emoji.' >&2; exit 1; }
	cd web/e2e && npm run chromium -- --config playwright.screenshots.config.ts

.PHONY: generate
generate: ## Everyday: Regenerate the protocol reference, OpenRPC, OpenAPI and the clients' types
	go run ./cmd/apigen

.PHONY: lint-tools
lint-tools: $(GOLANGCI) $(NPM_STAMP)

.PHONY: lint
lint: lint-tools ## Everyday: Run the linters, the type checkers and the format checks
	$(MAKE) -j2 --output-sync TOGETHER=yes lint-go lint-web

# `run` reports the files that the formatters would change, too.
.PHONY: lint-go
lint-go:
	$(GOLANGCI) run
	GOOS=windows go build -o /dev/null ./cmd/hubbub-ptt
	go run ./cmd/archlint

.PHONY: lint-web
lint-web: $(NPM_STAMP)
	cd web && npm run check --workspaces --if-present
	cd web && npm run format:check
	cd web && npm run lint

.PHONY: fmt
fmt: lint-tools ## Everyday: Format the Go and web code
	$(MAKE) -j2 --output-sync TOGETHER=yes fmt-go fmt-web

.PHONY: fmt-go
fmt-go:
	$(GOLANGCI) fmt

.PHONY: fmt-web
fmt-web:
	cd web && npm run format

.PHONY: fuzz
fuzz: ## Tests: Run property tests and the model test with new seeds, and each fuzz target for FUZZTIME (30s)
	scripts/fuzz

.PHONY: bench
bench: bench-build ## Benchmarks: Benchmark forwarding against a minimal forwarder; BENCH='50x3 calls' RUNS=1 for less (20 min)
	bin/bench/bench run $(BENCH) --runs=$(RUNS) --json=bin/bench/results.json $(BENCHFLAGS)
	@echo 'The web app is measured in Chromium: make measure WHAT=first-load, and WHAT=main-thread'

.PHONY: bench-release
bench-release: ## Benchmarks: Compare with an earlier release; RELEASE=v0.1.0 BENCH='joins 50x3'
	$(MAKE) $(RELEASED)
	$(MAKE) bench BENCHFLAGS="--subjects=lean --baseline=$(RELEASED) $(BENCHFLAGS)"

.PHONY: bench-cluster
bench-cluster: ## Benchmarks: Compare chat latency and the join rate with an earlier release, on one node and on three (3 min)
	$(MAKE) $(RELEASED)
	scripts/install-test-deps all
	go test -count=1 -v ./test/blackbox/cluster -run=TestSpeed -release=$(CURDIR)/$(RELEASED) | grep -v -E '^ *(===|--- PASS)'

.PHONY: bench-quick
bench-quick: ## Benchmarks: One short run without large rooms (2 min)
	$(MAKE) bench RUNS=1 BENCH='50x1 50x3 20open 3x15 calls video joins quiet' BENCHFLAGS="--duration=3s --retries=0"

.PHONY: bench-figures
bench-figures: ## Benchmarks: Measure the server figures of cmd/bench/measurements.md (20 min)
	$(MAKE) bench BENCH='50x1 50x3 20x3-open calls calls250 calls500 video video-paced joins idle1000 rush 1000x3 1000x3-mix 1500x3 4000x3-mix phone agents' \
		BENCHFLAGS="--subjects=floor,lean --duration=3s --retries=1 $(BENCHFLAGS)"

.PHONY: firewalls
firewalls: build ## Benchmarks: Measure the time to first audio behind three firewalls, in Chromium and Firefox
	go build -o bin/test/authority ./test/helpers/acme/authority
	cd web/e2e && ../../scripts/in-network-namespace ../../scripts/with-null-audio npx vitest run --config vitest.firewalls.config.ts

.PHONY: bench-build
bench-build:
	go build -o bin/bench/hubbub ./cmd/hubbub
	go build -o bin/bench/bench ./cmd/bench

.PHONY: bench-go
bench-go: ## Benchmarks: Go microbenchmarks, with allocations
	go test -run='^$$' -bench=. -benchmem ./...

.PHONY: sizes
sizes: $(VERSITYGW) ## Benchmarks: Measure the cost at scale for test/sizes/README.md; SIZES=Rooms for some, KEEP=FOLDER to reuse data (25 min)
	VERSITYGW=$(CURDIR)/$(VERSITYGW) go test ./test/sizes -run='^$$' -bench='$(or $(SIZES),.)' -benchtime=1x -timeout=60m $(if $(KEEP),-keep=$(abspath $(KEEP)))

.PHONY: faults
faults: ## Benchmarks: Measure failover times against their bounds; FAULT=Drain REPEAT=2 for less (25 min; root or sudo)
	scripts/install-test-deps all
	go test -count=1 -timeout=3h -v ./test/blackbox/cluster -faults -runs=$(or $(REPEAT),0) -run='$(or $(FAULT),.)' | grep -v '^=== '

# Each line has a release and its commit, oldest first.
RELEASES_FILE := packaging/releases.txt
RELEASES := $(shell cut -d' ' -f1 $(RELEASES_FILE))

# The release or commit that `make upgrade` starts from. Its server alone is RELEASED, and RELEASED_WITH_APP embeds its
# web app.
RELEASE ?= $(lastword $(RELEASES))
RELEASE_FOLDER := .cache/releases/$(RELEASE)
RELEASED := $(RELEASE_FOLDER)/hubbub
RELEASED_WITH_APP := $(RELEASE_FOLDER)/bin/hubbub

$(RELEASE_FOLDER)/Makefile:
	mkdir -p $(@D)
	git archive $(or $(shell awk '$$1 == "$(RELEASE)" { print $$2 }' $(RELEASES_FILE)),$(RELEASE)) | tar -x -C $(@D)

$(RELEASED): | $(RELEASE_FOLDER)/Makefile
	cd $(@D) && go build -buildvcs=false -o hubbub ./cmd/hubbub

# The folder is inside this repository, whose commit must not be stamped.
$(RELEASED_WITH_APP): | $(RELEASE_FOLDER)/Makefile
	$(MAKE) -C $(RELEASE_FOLDER) build BUILDVCS=false

.PHONY: compatibility-records compatibility-record
compatibility-records: ## Release checks: Build every release, and record what it allows for test/compatibility
	for release in $(RELEASES); do $(MAKE) compatibility-record RELEASE=$$release; done

compatibility-record: $(RELEASED)
	HUBBUB_BLACKBOX_BINARY=$(CURDIR)/$(RELEASED) $(GO_TEST) -count=1 ./test/compatibility -record=$(RELEASE)

.PHONY: upgrade
upgrade: upgrade-go upgrade-tabs ## Release checks: Upgrade from a release with Go clients and open browser tabs; RELEASE=v0.1.0 (5 min)

.PHONY: upgrade-go
upgrade-go: $(RELEASED_WITH_APP)
	scripts/install-test-deps all
	go test -count=1 -v ./test/blackbox/cluster -run=TestRollingUpgrade -release=$(CURDIR)/$(RELEASED_WITH_APP)

.PHONY: upgrade-tabs
upgrade-tabs: $(RELEASED_WITH_APP) build
	scripts/install-test-deps all
	cd web/e2e && RELEASE_BINARY=$(CURDIR)/$(RELEASED_WITH_APP) npm run upgrade -- $(E2E)

.PHONY: gossip-figures
gossip-figures: ## Benchmarks: Measure how fast ownership claims reach 3, 8 and 16 nodes (10 min)
	go test ./cluster -run='^$$' -bench=Gossip -benchtime=1x -timeout=30m

.PHONY: proxies
proxies: $(CADDY) ## Release checks: Test the nginx and Caddy examples of deploy/ (builds Caddy)
	scripts/install-test-deps all
	CADDY=$(CURDIR)/$(CADDY) go test -count=1 -v ./test/blackbox/cluster -run='Prox' | grep -v '^=== '

.PHONY: wine
wine: ## Release checks: Test the Windows build of hubbub-ptt under Wine (installs it)
	scripts/install-test-deps wine
	go test -count=1 -v ./cmd/hubbub-ptt -run=Windows -wine | grep -v '^=== '

.PHONY: s3
s3: $(VERSITYGW) ## Release checks: Test file storage against a real S3 server (builds it)
	$(WITH_CGO) VERSITYGW=$(CURDIR)/$(VERSITYGW) go test -race -count=1 -v ./internal/storage/blob | grep -v '^=== '

.PHONY: clean
clean: ## Build: Remove build output, but not .cache or node_modules
	rm -rf bin web/dist/app web/client/dist web/e2e/test-results

$(GOLANGCI):
	scripts/install-golangci-lint $(GOLANGCI_VERSION) $@

$(CADDY):
	GOBIN=$(CURDIR)/.cache/bin go install github.com/caddyserver/caddy/v2/cmd/caddy@$(CADDY_VERSION)
	mv .cache/bin/caddy $@

$(VERSITYGW):
	GOBIN=$(CURDIR)/.cache/bin go install github.com/versity/versitygw/cmd/versitygw@$(VERSITYGW_VERSION)
	mv .cache/bin/versitygw $@

$(NPM_STAMP): web/package-lock.json
	@command -v npm >/dev/null || { echo 'The web app needs Node 20.19 or newer and npm (the server alone: go build ./cmd/hubbub)' >&2; exit 1; }
	cd web && npm ci
	@touch $@

$(PAGE): $(NPM_STAMP) $(PAGE_SOURCES)
	cd web && npm run build --workspace=app
	@touch $@
