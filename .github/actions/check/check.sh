#!/usr/bin/env bash
# Runs mm2doctor check once with the action's inputs (MM2DOCTOR_*), writes all output formats, and exits with its exit code.
set -uo pipefail

# say KIND TEXT prints an annotation that is not attached to a file or line.
say() {
  local text=${2//'%'/%25} # bash 3.2 of macOS would print quotes around a replacement
  text=${text//$'\r'/%0D}
  echo "::$1 title=mm2doctor check::${text//$'\n'/%0A}"
}

refuse() {
  say error "$1"
  echo "exit-code=2" >>"$GITHUB_OUTPUT"
  exit 2
}

trim() {
  local text=${1#"${1%%[![:space:]]*}"}
  printf '%s' "${text%"${text##*[![:space:]]}"}"
}

# A line that names an existing file is used as is. Any other line is split into words, and glob patterns are expanded.
files=()
add() {
  local IFS='' LC_ALL=C
  if [ -e "$1" ]; then
    files+=("$1")
  elif [[ $1 == *'**'* ]] && ! shopt -s globstar 2>/dev/null; then # bash 3.2 of macOS would take it for *, and miss files
    refuse "$1: this bash cannot expand **; name the directory instead"
  else
    # shellcheck disable=SC2206 # it is a pattern
    files+=($1)
  fi
}
while IFS= read -r line; do
  line=$(trim "$line")
  if [ -e "$line" ]; then
    files+=("$line")
  else
    read -ra words <<<"$line"
    for word in ${words[@]+"${words[@]}"}; do add "$word"; done
  fi
done <<<"${MM2DOCTOR_FILES:-}"
[ ${#files[@]} -gt 0 ] || refuse "the input files is empty: name the configurations to check"

scratch=$(mktemp -d "${RUNNER_TEMP:-/tmp}/mm2doctor.XXXXXX")
report=$scratch/report.md
sarif=${MM2DOCTOR_SARIF:-}
case $sarif in '' | /* | [A-Za-z]:*) ;; *) sarif=$PWD/$sarif ;; esac
options=(--fail-on "${MM2DOCTOR_FAIL_ON:-error}" -o "markdown=$report")
[ -z "${MM2DOCTOR_VERSION:-}" ] || options+=(--mm2-version "$MM2DOCTOR_VERSION")
[ -z "${MM2DOCTOR_MIN_SEVERITY:-}" ] || options+=(--min-severity "$MM2DOCTOR_MIN_SEVERITY")
[ -z "${MM2DOCTOR_SETTINGS:-}" ] || options+=(--settings "$MM2DOCTOR_SETTINGS")
[ -z "$sarif" ] || options+=(-o "sarif=$sarif")

code=0
if [ "${MM2DOCTOR_ANNOTATIONS:-true}" = true ]; then
  "$MM2DOCTOR" check "${options[@]}" -o github -- "${files[@]}" 2>"$scratch/errors" || code=$?
else
  # The output quotes configuration lines, which the runner must not interpret as workflow commands.
  token=mm2doctor-$RANDOM$RANDOM$RANDOM
  echo "::stop-commands::$token"
  "$MM2DOCTOR" check "${options[@]}" -o text -- "${files[@]}" 2>"$scratch/errors" || code=$?
  echo "::$token::"
fi

# With exit code 2 or higher, nothing was checked and this run wrote no report.
if [ "$code" -ge 2 ]; then
  say error "$(cat "$scratch/errors")"
else
  cat "$scratch/errors" >&2
  [ "${MM2DOCTOR_SUMMARY:-true}" != true ] || [ -z "${GITHUB_STEP_SUMMARY:-}" ] || cat "$report" >>"$GITHUB_STEP_SUMMARY"
fi
{
  echo "exit-code=$code"
  [ "$code" -ge 2 ] || echo "report=$report"
  [ "$code" -ge 2 ] || [ -z "$sarif" ] || echo "sarif=$sarif"
} >>"$GITHUB_OUTPUT"
exit "$code"
