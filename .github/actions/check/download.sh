#!/usr/bin/env bash
# Downloads the release that matches this action's ref. If there is none, it sets no output and the next steps compile mm2doctor.
set -euo pipefail
# The runner unpacks an action into _actions/OWNER/REPOSITORY/REF. In a nested action, github.action_ref is the outer action's ref.
if [[ ${GITHUB_ACTION_PATH//\\//} =~ /_actions/[^/]+/[^/]+/(.+)/\.github/actions/check/?$ ]]; then
  ref=${BASH_REMATCH[1]}
elif [ -n "${MM2DOCTOR_SHA256:-}" ]; then
  echo "sha256 cannot be checked: the action is used from a checkout, which is compiled. Leave sha256 out, or use a release." >&2
  exit 2
else
  exit 0
fi
folder=$(mktemp -d "${RUNNER_TEMP:-/tmp}/mm2doctor.XXXXXX")
code=0
program=$(sh "$(dirname "$0")/../../../cmd/release/install.sh" "$ref" "$folder") || code=$?
if [ "$code" -eq 0 ]; then
  echo "mm2doctor=$program" >>"$GITHUB_OUTPUT"
elif [ "$code" -eq 3 ] && [ -z "${MM2DOCTOR_SHA256:-}" ]; then
  echo "Compiling it instead."
else
  exit "$code"
fi
