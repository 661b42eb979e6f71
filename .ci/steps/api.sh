#!/usr/bin/env bash
# The two public packages must stay backward compatible.
. .ci/common.sh

released=4901cfc9
git cat-file -e "$released^{commit}" || { echo "the public API is not checked: the history lacks $released"; exit "$not_checked"; }
go build -modfile=.ci/tools.mod -o "$work/apidiff" golang.org/x/exp/cmd/apidiff
mkdir "$work/released"
git archive "$released" | tar -x -C "$work/released"
for package in translate formatters; do
  (cd "$work/released" && "$work/apidiff" -w "$work/$package.api" "./$package")
  changes=$("$work/apidiff" -incompatible "$work/$package.api" "./$package")
  [ -z "$changes" ] || { echo "package $package breaks callers of $released:"; echo "$changes"; exit 1; }
done
