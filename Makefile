# Hubbub: `make` or `make help` lists what can be done.

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DELETE_ON_ERROR:
# Browser tests measure audio and need the CPU, so targets run serially even with -j, unless TOGETHER is set.
ifndef TOGETHER
.NOTPARALLEL:
endif
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# Arguments for `make run`, as in: make run ARGS='--listen=127.0.0.1:9000'
ARGS ?=
export FUZZTIME ?= 30s
# Property tests use a fixed seed, so that CI is reproducible. `make fuzz` draws new seeds.
export RAPID_SEED ?= 1
# Which tests run, as in: make test-go GO_TESTS='./room -run=Host', make e2e E2E='-g mute', make e2e-firefox E2E_FIREFOX='-t mute'
GO_TESTS ?=
VIEWS ?=
E2E ?=
E2E_FIREFOX ?=
PYTEST ?=
# The tier whose tests a single target such as test-go or e2e runs: core, ci or all. See docs/contribute/testing.md.
TIER ?= core
ifeq ($(filter core ci all,$(TIER)),)
$(error TIER is "$(TIER)", but must be core, ci or all)
endif
# The sizes that `make bench-cluster` drains and kills a node at.
ROOMS ?= 500,2000,5000
# Scenarios and repetitions of `make bench`; `bin/bench/bench run --list` lists the scenarios.
BENCH ?=
RUNS ?= 3
BENCHFLAGS ?=

# A version that conda-forge has, which spares compiling it.
GOLANGCI_VERSION := 2.12.2
GOLANGCI := .cache/bin/golangci-lint-$(GOLANGCI_VERSION)
# Each checkout has its own cache. Findings are cached by content but with absolute paths, so those of another checkout
# escape the exclusions here (golangci/golangci-lint#6656).
export GOLANGCI_LINT_CACHE ?= $(CURDIR)/.cache/golangci-lint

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

# Test runs end with the wall and CPU time of each step.
STEP := $(CURDIR)/scripts/step

# Python 3.11 or newer. Only the Python package needs it.
export PYTHON ?= python3
PYTHON_TOOLS := $(CURDIR)/.cache/python/bin
PYTHON_STAMP := .cache/python/installed
# Speech models and their tools, about 7 GB. Only a release check and a measurement need them.
export SPEECH_TOOLS := $(CURDIR)/.cache/speech-tools/bin
SPEECH_STAMP := .cache/speech-tools/installed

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
	$(STEP) 'build the server' go build -buildvcs=$(BUILDVCS) -o bin/hubbub ./cmd/hubbub

.PHONY: ptt
ptt: ## Build: Build the archives of the push-to-talk program, which bin/hubbub then offers for download
	scripts/package-ptt bin/share/hubbub/downloads $$(cat cmd/hubbub/version.txt)

# Precompiles the slow packages that do not embed the web app.
.PHONY: compiled
compiled:
	$(STEP) 'download and compile Go packages' go build ./cluster/... ./internal/... ./server/... ./service/... ./signaling/...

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
packages: $(PAGE) ## Build: Build archives, .deb, images and the npm and Python packages in bin/packages; ARCHS=amd64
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
test: ## Everyday: Test the core: Go, the TypeScript client, the model and a few stories in Chromium
	@$(STEP) --report 'make test' $(MAKE) tier-core TIER=core
	@echo
	@echo 'The core passed. Left out, and how to run it (docs/contribute/testing.md):'
	@echo '  .ci/run        lint, the other unit, protocol and view tests, the race detector, compatibility,'
	@echo '                 PostgreSQL, Redis, a failover, and the browser tests of voice and of each screen'
	@echo '  make test-all  also the other browser tests and faults, slow tests of frozen features, S3, SIP, proxies, WebKitGTK'
	@echo "  one package    make test-go TIER=ci GO_TESTS=./service/chat/files"

.PHONY: test-ci
test-ci: ## Tests: What .ci/run adds to make test, with the linters
	@$(STEP) --report 'make test-ci' $(MAKE) tier-ci TIER=ci

.PHONY: test-all
test-all: ## Release checks: Every test, nearly all Go tests with the race detector
	@$(STEP) --report 'make test-all' $(MAKE) tier-all TIER=all

# The targets of one PARALLEL line overlap. Browser tests do not share the CPUs with anything.
PARALLEL := $(MAKE) -j3 TOGETHER=yes

.PHONY: tier-core tier-ci tier-all
tier-core:
	$(PARALLEL) test-deps test-web-client compiled
	$(PARALLEL) test-static test-go test-model
	$(MAKE) e2e

tier-ci:
	$(MAKE) build
	$(PARALLEL) test-deps lint-go lint-web lint-python
	$(PARALLEL) test-go test-web test-model
	$(MAKE) test-race
	$(MAKE) test-python test-views e2e e2e-firefox

tier-all:
	$(PARALLEL) test-deps $(PAGE) compiled
	$(PARALLEL) test-web test-race
	$(MAKE) test-static test-model test-python test-views e2e e2e-firefox e2e-webkit

.PHONY: test-static
test-static: build
	scripts/check-static bin/hubbub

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
test-deps: ## Tests: Install the programs that the tests of TIER need, with apt-get
	$(STEP) 'install programs' scripts/install-test-deps $(TIER)

# The packages that test/tiers/go.txt lists under these names.
listed = $(shell go list $$(awk -v names=' $(1) ' 'index(names, " " $$1 " ") { print $$2 }' test/tiers/go.txt))
PACKAGES_core = $(call listed,core)
PACKAGES_ci = $(call listed,core ci)
PACKAGES_all = $(PACKAGES_ci)

# `make lint` vets. Tests mostly wait, so more of them run in parallel than there are CPUs.
TEST_FLAGS := -vet=off -parallel=8 -timeout=15m
GO_TEST := env TEST_TIER=$(TIER) VERSITYGW=$(CURDIR)/$(VERSITYGW) go test $(TEST_FLAGS)
# The tests of a tier start the binary that `make build` has built. Those in GO_TESTS build a server if they need one.
WITH_BINARY := $(if $(GO_TESTS),,HUBBUB_BLACKBOX_BINARY=$(CURDIR)/bin/hubbub)
GO_TEST_NEEDS := $(if $(GO_TESTS),,build) $(if $(filter all,$(TIER)),$(VERSITYGW))

# In CI, the packages that run with the race detector do not run a second time without it.
.PHONY: test-go
test-go: $(GO_TEST_NEEDS) ## Tests: Go tests of TIER; GO_TESTS='./room -run=Host' for some
	$(WITH_BINARY) $(STEP) 'Go tests' $(GO_TEST) -p=4 \
		$(or $(GO_TESTS),$(filter-out $(if $(filter ci,$(TIER)),$(call listed,race)),$(PACKAGES_$(TIER))))

# CPU-bound, single-threaded packages such as SQLite are not instrumented: the race detector makes them several
# times slower. No package that uses sync.Map may be listed: the linker keeps one copy of each generic function,
# and an uninstrumented copy causes false reports.
RACE := -race $(patsubst %,-gcflags=%=-race=false,modernc.org/sqlite/lib compress/flate image/... golang.org/x/image/... hubbub/internal/imaging \
	golang.org/x/crypto/argon2 golang.org/x/crypto/blake2b)
# With the race detector, a program waits a second before it ends (https://go.dev/doc/articles/race_detector#Options).
export GORACE := atexit_sleep_ms=0 $(GORACE)
RACE_TEST := $(WITH_CGO) $(GO_TEST) $(RACE)

# `go list -export` compiles first, without linking, so that compilation does not starve the media tests.
.PHONY: test-race
test-race: $(GO_TEST_NEEDS) ## Tests: Concurrent Go code with the race detector; GO_TESTS for some, TIER=all for all Go tests
ifneq ($(GO_TESTS),)
	$(RACE_TEST) $(GO_TESTS)
else ifneq ($(TIER),all)
	$(STEP) 'compile with the race detector' env $(WITH_CGO) go list -export -test $(RACE) $(call listed,race) >/dev/null
	$(WITH_BINARY) $(STEP) 'Go tests with the race detector' env $(RACE_TEST) -p=3 $(call listed,race)
else
	$(STEP) 'compile with the race detector' env $(WITH_CGO) go list -export $(RACE) ./... >/dev/null
	TEST_SERVER_FLAGS='$(RACE)' $(STEP) 'Go tests of a server with the race detector' $(GO_TEST) -p=2 $(call listed,no-race)
	$(STEP) 'Go tests with the race detector' env $(RACE_TEST) -p=3 $(filter-out $(call listed,no-race real-time),$(PACKAGES_all))
	$(STEP) 'real-time Go tests with the race detector' env $(RACE_TEST) -p=1 -parallel=4 $(call listed,real-time)
endif

.PHONY: test-web test-web-client
test-web: $(NPM_STAMP) ## Tests: TypeScript unit tests
	cd web && TEST_TIER=$(TIER) $(STEP) 'TypeScript tests' npm test --workspaces --if-present

# It waits for the web app, which the server's build needs sooner.
test-web-client: $(PAGE)
	cd web && TEST_TIER=$(TIER) $(STEP) 'TypeScript tests of the client' npm test --workspace=client

.PHONY: test-python
test-python: build $(PYTHON_STAMP) ## Tests: The Python package, against the server; PYTEST='-k call' for some
	cd python && $(STEP) 'Python tests' $(PYTHON_TOOLS)/pytest -q $(PYTEST)

.PHONY: test-speech
test-speech: build $(SPEECH_STAMP) ## Release checks: Test captions and the Pipecat example with real models, which it downloads
	scripts/install-test-deps ci
	cd web/e2e && $(STEP) 'the Pipecat example' ../../scripts/with-speech-models npm run speech
	$(STEP) 'captions with Whisper' scripts/with-speech-models go test -v -count=1 -timeout=60m -run=TestModel ./service/media/caption/stt

# CI has already run the first search, as part of the core.
MODEL_ci := -t 'also with'

.PHONY: test-model
test-model: build ## Tests: Search generated steps for an unnamed listener; MODEL_SEED=7 MODEL_SECONDS=600 for others
	cd web/e2e && TEST_TIER=$(TIER) $(STEP) 'model test' npm run model -- $(MODEL_$(TIER))

.PHONY: test-views
test-views: build ## Tests: The web app's views in jsdom, against the server; VIEWS='-t invite' for some
	cd web/e2e && $(STEP) 'view tests' npm run views -- $(VIEWS)

# Playwright's lists of tests (https://playwright.dev/docs/test-cli#test-list). CI has already run those of the core.
CHROMIUM_core := --project=page --test-list=$(CURDIR)/bin/test/chromium-core.txt
CHROMIUM_ci := --project=page --project=browser --test-list=$(CURDIR)/bin/test/chromium-ci.txt \
	--test-list-invert=$(CURDIR)/bin/test/chromium-core.txt

bin/test/chromium-%.txt: test/tiers/chromium.txt
	mkdir -p $(@D)
	sed -n 's/^$*  *//p' $< >$@

.PHONY: e2e
e2e: build bin/test/chromium-core.txt bin/test/chromium-ci.txt ## Tests: Chromium tests of TIER; E2E='-g mute' for some of any tier
	$(if $(E2E)$(filter-out core,$(TIER)),go build -o bin/test/helpers/encryptedecho ./test/helpers/encryptedecho)
	cd web/e2e && $(STEP) 'Chromium tests' npm run chromium -- $(or $(E2E),$(CHROMIUM_$(TIER)))

.PHONY: e2e-firefox
e2e-firefox: build ## Tests: Firefox tests, in a network namespace (root or sudo); TIER=ci for only one call
	$(if $(filter-out ci,$(TIER)),go build -o bin/test/authority ./test/helpers/acme/authority)
	cd web/e2e && $(STEP) 'Firefox tests' ../../scripts/in-network-namespace ../../scripts/with-null-audio npm run firefox -- \
		$(or $(E2E_FIREFOX),$(if $(filter ci,$(TIER)),firefox/talk.test.ts -t 'hear exactly'))

.PHONY: e2e-webkit
e2e-webkit: build ## Tests: Sign-in, chat and settings in WebKitGTK
	cd web/e2e && $(STEP) 'WebKitGTK tests' npm run webkit

.PHONY: kills
kills: ## Release checks: Kill servers and databases 200 times, and check that no acknowledged message is lost (10 min)
	go test -run=SurvivesKill -count=1 -timeout=60m ./cmd/hubbub/test/outage -kills=100

MEASUREMENTS := first-load main-thread hidden-page join-time first-picture lip-sync noise lossy-sound merged-sound listen-start call-conditions delay push-to-talk encryption voice-quality
RECORDINGS := $(CURDIR)/bin/voice-quality

.PHONY: measure $(MEASUREMENTS)
measure: build $(if $(filter voice-quality,$(WHAT)),$(SPEECH_STAMP)) ## Benchmarks: Measure in Chromium; WHAT=join-time, or another from web/e2e/README.md
ifeq ($(WHAT),voice-quality)
	$(SPEECH_TOOLS)/python test/speech/passage.py $(RECORDINGS)
	rm -f $(RECORDINGS)/recordings.jsonl
	cd web/e2e && RECORDINGS=$(RECORDINGS) $(if $(BINARY),BINARY=$(abspath $(BINARY))) ../../scripts/in-network-namespace \
		../../scripts/with-null-audio npm run conditions -- voice-quality
	$(SPEECH_TOOLS)/python test/speech/score.py $(RECORDINGS)
else ifneq ($(filter call-conditions delay push-to-talk,$(WHAT)),)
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
generate: ## Everyday: Regenerate the protocol reference, OpenRPC, OpenAPI, the clients' types and the limits
	go run ./cmd/apigen
	go run ./cmd/limitsgen

.PHONY: lint-tools
lint-tools: $(GOLANGCI) $(NPM_STAMP)

.PHONY: lint
lint: lint-tools ## Everyday: Run the linters, the type checkers and the format checks
	$(MAKE) -j2 --output-sync TOGETHER=yes lint-go lint-web lint-python

# `run` reports the files that the formatters would change, too. In CI it collects garbage less often, which saves about
# a quarter of its CPU time and takes 6 GB of memory.
.PHONY: lint-go
lint-go: $(GOLANGCI)
	$(if $(filter ci,$(TIER)),GOGC=300 GOMEMLIMIT=6GiB) $(STEP) golangci-lint $(GOLANGCI) run
	GOOS=windows $(STEP) 'build hubbub-ptt for Windows' go build -o /dev/null ./cmd/hubbub-ptt
	$(STEP) archlint go run ./cmd/archlint

.PHONY: lint-web
lint-web: $(NPM_STAMP)
	cd web && $(STEP) 'svelte-check and tsc' npm run check --workspaces --if-present
	cd web && $(STEP) Prettier npm run format:check
	cd web && $(STEP) ESLint npm run lint

PYTHON_SOURCES := . ../examples/pipecat ../test/speech

.PHONY: lint-python
lint-python: $(PYTHON_STAMP)
	cd python && $(STEP) ruff $(PYTHON_TOOLS)/ruff check --config pyproject.toml $(PYTHON_SOURCES)
	cd python && $(STEP) 'ruff format' $(PYTHON_TOOLS)/ruff format --check --config pyproject.toml $(PYTHON_SOURCES)
	cd python && $(STEP) mypy $(PYTHON_TOOLS)/mypy

.PHONY: fmt
fmt: lint-tools ## Everyday: Format the Go, web and Python code
	$(MAKE) -j2 --output-sync TOGETHER=yes fmt-go fmt-web fmt-python

.PHONY: fmt-go
fmt-go:
	$(GOLANGCI) fmt

.PHONY: fmt-web
fmt-web:
	cd web && npm run format

.PHONY: fmt-python
fmt-python: $(PYTHON_STAMP)
	cd python && $(PYTHON_TOOLS)/ruff format --config pyproject.toml $(PYTHON_SOURCES)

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
bench-cluster: ## Benchmarks: Compare chat latency and the join rate with an earlier release; drain and kill a node with 5,000 rooms (6 min)
	$(MAKE) $(RELEASED)
	scripts/install-test-deps all
	go test -count=1 -v ./test/blackbox/cluster -run=TestSpeed -release=$(CURDIR)/$(RELEASED) | grep -v -E '^ *(===|--- PASS)'
	ulimit -n 20000 && go test -count=1 -v ./test/blackbox/cluster -run=TestScale -rooms=$(ROOMS)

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
	HUBBUB_BLACKBOX_BINARY=$(CURDIR)/$(RELEASED) go test $(TEST_FLAGS) -count=1 ./test/compatibility -record=$(RELEASE)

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
	$(STEP) 'install golangci-lint' scripts/install-golangci-lint $(GOLANGCI_VERSION) $@

$(CADDY):
	GOBIN=$(CURDIR)/.cache/bin go install github.com/caddyserver/caddy/v2/cmd/caddy@$(CADDY_VERSION)
	mv .cache/bin/caddy $@

$(VERSITYGW):
	GOBIN=$(CURDIR)/.cache/bin go install github.com/versity/versitygw/cmd/versitygw@$(VERSITYGW_VERSION)
	mv .cache/bin/versitygw $@

$(NPM_STAMP): web/package-lock.json
	@command -v npm >/dev/null || { echo 'The web app needs Node 20.19 or newer and npm (the server alone: go build ./cmd/hubbub)' >&2; exit 1; }
	cd web && $(STEP) 'npm ci' npm ci
	@touch $@

# On Debian, test-deps installs the venv module.
$(PYTHON_STAMP): python/pyproject.toml python/requirements-dev.txt | $(if $(filter-out core,$(TIER)),test-deps)
	$(PYTHON) -m venv --clear $(@D)
	$(STEP) 'pip install' $(PYTHON_TOOLS)/pip install --quiet --no-compile --disable-pip-version-check \
		-r python/requirements-dev.txt -e python
	@touch $@

$(SPEECH_STAMP): test/speech/requirements.txt examples/pipecat/requirements.txt
	scripts/fetch-speech-corpus
	$(PYTHON) -m venv $(@D)
	$(STEP) 'pip install' $(SPEECH_TOOLS)/pip install --quiet --no-compile --disable-pip-version-check -r $< -e python
	@touch $@

$(PAGE): $(NPM_STAMP) $(PAGE_SOURCES)
	cd web && $(STEP) 'build the web app' npm run build --workspace=app
	@touch $@
