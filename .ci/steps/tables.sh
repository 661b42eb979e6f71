#!/usr/bin/env bash
# The fixed tables on fixes, secrets and unknown facts, of which go test takes only a sample, and the slow scripts of commands.
. .ci/common.sh

install jq jq # tests of printed commands skip without these
install curl curl
export MM2DOCTOR_TEST_LONG=1
go test -count=1 -timeout 0 ./fixtures/simulation/fixes ./diagnose/lint/fix ./internal/snapshot/anonymous ./cmd/scripts
tagged_test "" ./cmd Secrets
tagged_test "" ./diagnose/engine 'Fix|Repair|^TestUnknownFacts$'
