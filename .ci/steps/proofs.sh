#!/usr/bin/env bash
# No offset may skip a record: in every small history, in simulated partitions, and over whole lives of an estate. No
# command may overlook a loss in a stored snapshot.
. .ci/common.sh

go test -count=1 -timeout 0 ./fixtures/simulation/exhaustive -scope 1
MM2DOCTOR_TEST_LONG=1 go test -count=1 -timeout 0 ./internal/offset/... ./translate/... \
  ./fixtures/simulation/{agreement,exhaustive,laws,lives} ./fixtures/lab/sweep
