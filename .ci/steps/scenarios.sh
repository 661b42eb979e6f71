#!/usr/bin/env bash
# The lab's scenarios: each sets up a fault on real MirrorMaker 2, diagnoses it and follows the fix.
. .ci/common.sh

jars 4.1.1 3.9.1 4.3.1
export MM2DOCTOR_LAB_AT_ONCE=3 MM2DOCTOR_LAB_LONG=1
MM2DOCTOR_LAB_MM2=3.9.1,4.3.1 lab_test ./fixtures/lab '^TestLab$' -parts "$parts" -part "$part"
