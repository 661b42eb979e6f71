#!/usr/bin/env bash
# The manual's command lines that call Kafka's own tools.
. .ci/common.sh

jars 4.3.1
fixtures/lab/manual.sh 4.3.1 23600
