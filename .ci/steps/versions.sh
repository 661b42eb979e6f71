#!/usr/bin/env bash
# The lab's scenarios that are written for another release of MirrorMaker 2. Each part takes one release.
. .ci/common.sh

versions=(2.8.2 3.3.1 3.4.0 3.5.1 3.6.2 3.7.0 3.8.1 4.1.1 4.4.0)
[ ${#versions[@]} -eq "$parts" ] || { echo "give this step ${#versions[@]} parts in .ci/run"; exit 1; }
jars 4.1.1 "${versions[part]}"
MM2DOCTOR_LAB_AT_ONCE=3 MM2DOCTOR_LAB_MM2=${versions[part]} lab_test ./fixtures/lab '^TestLab$' -listed-only
