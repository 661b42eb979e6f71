# shellcheck shell=bash disable=SC2034 # the steps use these variables
# What the steps share. .ci/run starts each from the root of the clone.
set -euo pipefail

work=${MM2DOCTOR_CI_WORK:?start a step with .ci/run STEP}
part=${MM2DOCTOR_CI_PART:?} parts=${MM2DOCTOR_CI_PARTS:?} # part counts from 0
not_checked=77 # the exit code of a step that lacks its data

as_root() { if [ "$EUID" -eq 0 ]; then "$@"; else sudo "$@"; fi; }

# install COMMAND PACKAGE... installs the Debian packages if the command is missing.
install() {
  command -v "$1" >/dev/null && return 0
  as_root apt-get update -qq
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${@:2}" >/dev/null
  command -v "$1" >/dev/null
}

# prebuilt NAME puts the tools of .ci/NAME.yml on the PATH.
prebuilt() {
  command -v micromamba >/dev/null || { echo "no micromamba: the tools of .ci/$1.yml must be on the PATH"; return 0; }
  [ -d "$work/$1" ] || micromamba create --yes --quiet --prefix "$work/$1" --file ".ci/$1.yml"
  PATH=$work/$1/bin:$PATH
}

# jars VERSION... fetches releases of Kafka, and the Java that the older ones need.
jars() {
  install "/usr/lib/jvm/java-17-openjdk-$(dpkg --print-architecture)/bin/javac" openjdk-17-jdk-headless
  install mvn maven
  for v in "$@"; do (. fixtures/lab/env.sh; jars "$v" >/dev/null); done
}

# tagged_test TAG PACKAGE PATTERN [FLAG...] runs tests with a build tag. go test alone would pass if none of them ran.
tagged_test() {
  go test -tags "$1" -count=1 -timeout 0 -v "$2" -run "$3" "${@:4}" | tee "$work/output"
  if ! grep -q '^--- PASS' "$work/output" || grep -q 'no tests to run' "$work/output"; then
    echo "no test of $2 ran for $3"
    return 1
  fi
}

lab_test() { tagged_test lab "$@"; }

# stop_lab ends the lab's processes and deletes their data.
stop_lab() {
  fixtures/lab/lab.sh down
  rm -rf "${MM2DOCTOR_LAB_DIR:?}"
}

# on_new_brokers PACKAGE TEST [FLAG...] runs a test that needs the brokers to itself.
on_new_brokers() {
  lab_test "$1" "^$2\$" "${@:3}"
  stop_lab
}
