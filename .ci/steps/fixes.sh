#!/usr/bin/env bash
# The scripts of fixes, run twice, interrupted and undone: in dedicated mode, on Connect and through a real API server.
# Each part has another version of the workers and tools.
. .ci/common.sh

versions=(3.9.1 4.3.1)
version=${versions[part]}
prebuilt kubernetes
prebuilt tools
install curl curl
install jq jq
jars 4.1.1 "$version"
MM2DOCTOR_LAB_MM2=$version lab_test ./fixtures/lab '^TestFixes$' -parallel 9
