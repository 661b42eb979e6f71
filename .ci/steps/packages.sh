#!/usr/bin/env bash
# The release for this machine is built twice, installed, used and removed.
. .ci/common.sh

unset GOFLAGS # a release must be reproducible by its own flags
prebuilt tools
prebuilt kubernetes
install rpm rpm
install mandoc mandoc
install curl curl
tagged_test release ./cmd/release '^TestRelease$'
