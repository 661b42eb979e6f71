#!/usr/bin/env bash
# The first screen of diagnose on simulated estates is no worse than it has been, and a faulty diagnosis would show.
. .ci/common.sh

MM2DOCTOR_TEST_LONG=1 go test -count=1 -timeout 0 -v ./cmd/internal/estates -run '^Test(Score.*HasNotFallen|KnownFalseExitCodes0.*)$'
go test -count=1 -timeout 0 -v ./cmd/internal/estates -run '^TestDeliberateFaults$' -faults
