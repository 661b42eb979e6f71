#!/usr/bin/env bash
# No skip for groups that consume local and remote topics. It prints rows of docs/internals/measurements.md.
. .ci/common.sh

jars 4.1.1
on_new_brokers ./fixtures/lab TestActiveActiveEstate
