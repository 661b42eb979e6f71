#!/usr/bin/env bash
# Verifies translations on real Kafka with numbered records. The step "situations" covers more.
. .ci/common.sh

jars 4.1.1 3.9.1
MM2DOCTOR_LAB_SETUP_ONLY=1 lab_test ./fixtures/lab '^TestExactSmall$'
