#!/usr/bin/env bash
# A migration from Kafka 2.7, with records in the format from before 0.11.
. .ci/common.sh

jars 4.1.1 3.9.1 2.7.2
on_new_brokers ./fixtures/lab TestOldSource
