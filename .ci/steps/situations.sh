#!/usr/bin/env bash
# Verifies translations with numbered records in every situation, of which "exact" takes a few.
. .ci/common.sh

jars 4.1.1 3.9.1
MM2DOCTOR_LAB_SETUP_ONLY=1 lab_test ./fixtures/lab '^TestExact$'
