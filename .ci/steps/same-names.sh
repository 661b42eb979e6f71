#!/usr/bin/env bash
# The cycle with identical topic names: the records that a failover leaves behind are exported, passed and replayed.
. .ci/common.sh

jars 3.9.1
lab_test ./fixtures/lab/cycle '^TestCycleWithSameNames$'
