#!/usr/bin/env bash
# The race detector makes tests up to ten times slower, so it runs only where goroutines share state. The tests of
# translate/follow and cmd reach the concurrent sampling of translate/search.
. .ci/common.sh

install gcc gcc libc6-dev
# By default every process sleeps for a second as it exits, and the tests of cmd start hundreds.
export GORACE=atexit_sleep_ms=10
packages=(./cmd ./cmd/scripts)
if [ "$part" -eq 1 ]; then
  packages=(./cmd/internal/... ./diagnose/watch ./translate/{apply,compare/...,cutover/...,fetch,follow,history,operations}
    ./internal/{demo,input,kube,security,serialqueue,session,collect,snapshot/logs,wire} ./fixtures/simulation/network)
fi
CGO_ENABLED=1 go test -race -short -parallel "$(nproc)" -timeout 0 "${packages[@]}"
