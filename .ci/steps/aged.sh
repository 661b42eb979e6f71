#!/usr/bin/env bash
# No skip after retention, compaction and crashes of MirrorMaker 2. It prints rows of docs/internals/measurements.md.
. .ci/common.sh

jars 4.1.1
on_new_brokers ./fixtures/lab TestAgedEstate
