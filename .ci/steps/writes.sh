#!/usr/bin/env bash
# Offsets are written, resumed after a kill and rolled back on real Kafka, for every type of group.
. .ci/common.sh

jars 4.1.1 3.9.1 4.3.1
lab_test ./fixtures/lab '^TestApply$'
fixtures/lab/lab.sh up alone 4.3.1 23100
export LAB_BROKER=127.0.0.1:23100
LAB_VERSION=4.3 LAB_FRESH=1 lab_test ./internal/wire '^TestLab(Writes|ShareGroups)$'
LAB_VERSION=4.3.1 lab_test ./translate/apply '^TestLab'
