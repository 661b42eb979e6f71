#!/usr/bin/env bash
# From a lost source to consumers on the target with two printed commands, mostly although nothing was kept for a failover.
. .ci/common.sh

jars 2.8.2 3.9.1 4.3.1 4.4.0
lab_test ./fixtures/lab/unprepared '^Test(UnpreparedFailover|FailoverWithStateFile|OldReleaseIsRefused)$'
