#!/usr/bin/env bash
# Drill, failover, return and second failover of an ordinary estate, with only the printed commands and settings.
. .ci/common.sh

jars 3.9.1
lab_test ./fixtures/lab/cycle '^TestCycle$'
