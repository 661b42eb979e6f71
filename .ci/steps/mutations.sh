#!/usr/bin/env bash
# The tests must fail without any one of the checker's conditions. Each part removes some of them, one at a time.
. .ci/common.sh

go run ./fixtures/simulation/exhaustive/mutate -every "$parts" -first "$part"
