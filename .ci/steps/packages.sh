#!/usr/bin/env bash
# The release for this machine is built twice, installed, used and removed.
. .ci/common.sh

prebuilt tools
prebuilt kubernetes
install rpm rpm
install mandoc mandoc
install curl curl
tagged_test release ./cmd/release '^TestRelease$'
