#!/usr/bin/env bash
# From a killed source to consumers on the target with two printed commands, although nothing was kept for a failover.
. .ci/common.sh

jars 2.8.2 3.9.1 4.3.1
lab_test ./fixtures/lab/unprepared '^Test(UnpreparedFailover|OldReleaseIsRefused)$'
