#!/usr/bin/env bash
# No false alarm in 100 diagnoses of a busy, healthy flow.
. .ci/common.sh

jars 4.1.1 3.9.1
fixtures/lab/busy.sh
