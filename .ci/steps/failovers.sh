#!/usr/bin/env bash
# Simulated estates fail over with the command that diagnose prints, also while each kind of request fails on the target.
. .ci/common.sh

MM2DOCTOR_TEST_LONG=1 go test -count=1 -timeout 0 -v ./cmd/internal/estates \
  -run '^Test(EstatesFailOver|KnownSecondCommands|EachKindOfRequestFailsInTurn)$'
