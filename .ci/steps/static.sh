#!/usr/bin/env bash
# Formatting, go vet, staticcheck and dead code, on all code including tests.
. .ci/common.sh

bad=$(gofmt -l .)
[ -z "$bad" ] || { echo "not gofmt clean:"; echo "$bad"; exit 1; }
go vet -tags lab,release ./... # the tags only add files
# Tools have their own module file, so that their dependencies never become the product's.
go build -modfile=.ci/tools.mod -o "$work/staticcheck" honnef.co/go/tools/cmd/staticcheck
"$work/staticcheck" ./...
"$work/staticcheck" -tags lab,release ./...
(cd fixtures/lab/kubelet && go vet . && "$work/staticcheck" .)
# Code that no command reaches must be removed. fixtures/ is exempt: it is for tests.
go build -modfile=.ci/tools.mod -o "$work/deadcode" golang.org/x/tools/cmd/deadcode
bad=$("$work/deadcode" .)
bad=$(grep -v -e '^fixtures/' -e '^formatters/.*: Notes.String$' <<<"$bad" || true) # Notes.String is released API
[ -z "$bad" ] || { echo "no command reaches:"; echo "$bad"; exit 1; }
bad=$("$work/deadcode" -test -filter '/mm2doctor/translate$' ./translate)
[ -z "$bad" ] || { echo "no example or test of the library reaches:"; echo "$bad"; exit 1; }
# Loading the program checks the types in the files for systems other than Unix, much sooner than a build would.
GOOS=windows "$work/deadcode" . >/dev/null
