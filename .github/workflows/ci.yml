# Runs .ci/run, the checks that every change must pass. See CONTRIBUTING.md.
name: CI

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      # The tests install Debian's browser packages, which Ubuntu does not have. The image has Go, gcc, make and git.
      image: golang:1.26-bookworm
      # --privileged: the Firefox and partition tests mount network namespaces and write to /proc/sys.
      # --init: reaps the processes that the tests' children leave behind.
      # --shm-size: browsers and PostgreSQL need more than Docker's 64 MB.
      options: --privileged --init --shm-size=2g
    env:
      GOCACHE: /var/cache/ci/go-build
      GOMODCACHE: /var/cache/ci/go-mod
      GOLANGCI_LINT_CACHE: /var/cache/ci/golangci-lint
      npm_config_cache: /var/cache/ci/npm
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      # The job runs as root, but the runner's user owns the workspace and $HOME. Git distrusts such a repository, and
      # Firefox refuses to start with such a home.
      - name: Prepare the container
        run: |
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          chown root: "$HOME"
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends procps zstd
      - uses: actions/setup-node@v5
        with: { node-version: 22, package-manager-cache: false }
      # The Makefile has the versions of the tools in .cache/bin.
      - uses: actions/cache@v4
        with:
          path: |
            /var/cache/ci
            .cache/bin
          key: ci-${{ hashFiles('go.sum', 'web/package-lock.json', 'Makefile') }}
          restore-keys: ci-
      # Without micromamba, it compiles golangci-lint once, for the cache.
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with: { name: browser-test-results, path: web/e2e/test-results, if-no-files-found: ignore, retention-days: 7 }
