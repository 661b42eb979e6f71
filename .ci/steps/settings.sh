#!/usr/bin/env bash
# Compares check with Kafka's own classes.
. .ci/common.sh

jars 3.9.1 4.1.1 4.3.1
MM2DOCTOR_LAB_SETTINGS=3.9.1,4.1.1,4.3.1 lab_test ./fixtures/lab/settings . -parts "$parts" -part "$part"
