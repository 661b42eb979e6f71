#!/usr/bin/env bash
# The script of every fix passes shellcheck, and runs against stubs.
. .ci/common.sh

prebuilt tools
install curl curl
install jq jq
lab_test ./fixtures/simulation/fixes '^TestEveryScript'
