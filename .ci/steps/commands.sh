#!/usr/bin/env bash
# Short tests of single commands on real Kafka, each with its own pair of brokers.
. .ci/common.sh

jars 4.1.1 3.9.1
on_new_brokers ./fixtures/lab TestCopiers
on_new_brokers ./fixtures/lab TestStandby
on_new_brokers ./fixtures/lab TestCutover
on_new_brokers ./fixtures/lab TestCutoverACLs
on_new_brokers ./translate/compare TestLabRepeats
