#!/usr/bin/env bash
# The randomized tests that "proofs", "tables", "screens" and "failovers" do not run, at their full size.
. .ci/common.sh

install jq jq # tests of printed commands skip without these
install curl curl
run_elsewhere='/(internal/offset|translate)(/|$)|/(agreement|estates|exhaustive|laws|lives|sweep|fixes|fix|anonymous|scripts)$'
of_part=(grep -E '/(cmd|diagnose)(/|$)')
[ "$part" -eq 0 ] || of_part+=(--invert-match)
mapfile -t packages < <(go list ./... | grep -vE "$run_elsewhere" | "${of_part[@]}")
MM2DOCTOR_TEST_LONG=1 go test -count=1 -timeout 0 "${packages[@]}"
