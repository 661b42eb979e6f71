#!/usr/bin/env bash
# Real consumers fail over from the offsets of three releases of MirrorMaker 2, and from those of translate.
. .ci/common.sh

jars 4.1.1 3.4.0 3.6.2 3.9.1
lab_test ./fixtures/lab '^TestAccuracy$'
