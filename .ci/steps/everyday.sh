#!/usr/bin/env bash
# The everyday causes of offsets that do not sync, with running applications and default intervals. Each part takes one deployment.
. .ci/common.sh

deployments=("dedicated 3.9.1 2.8.2" "connect 3.9.1 3.5.1" "modern 4.3.1") # each with the releases that it needs
[ ${#deployments[@]} -eq "$parts" ] || { echo "give this step ${#deployments[@]} parts in .ci/run"; exit 1; }
read -ra deployment <<<"${deployments[part]}"
jars "${deployment[@]:1}"
lab_test ./fixtures/lab/everyday '^TestEveryday$/'"^${deployment[0]}\$"
