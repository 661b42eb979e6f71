#!/usr/bin/env bash
# No skip on a small deep estate: large batches, traffic, and a kill of MirrorMaker 2. Its figures are printed, and not judged.
. .ci/common.sh

jars 4.1.1
go build -o "$work/bin/" . ./fixtures/lab/bench/deep
"$work/bin/deep" -mb 300 -traffic 20s -settle 1m -only commands,budget,cutover,standby "$work/bin/mm2doctor"
