#!/usr/bin/env bash
# The program that records fixtures/recorded/captures still works.
. .ci/common.sh

jars 4.1.1 3.9.1
MM2_LOG=TRACE MM2DOCTOR_LAB_SETUP_ONLY=1 MM2DOCTOR_LAB_CAPTURE=$work/captures on_new_brokers ./fixtures/lab TestCapture
