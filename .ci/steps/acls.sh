#!/usr/bin/env bash
# MirrorMaker 2 and each command run with exactly the ACLs that mm2doctor acls prints.
. .ci/common.sh

install jq jq
jars 4.1.1
fixtures/lab/rights.sh 4.1.1 23500
