#!/usr/bin/env bash
# Simulations are replayed on real MirrorMaker 2, and the program that records fixtures/recorded/captures still works.
. .ci/common.sh

jars 4.1.1 2.8.2 3.6.2 3.9.1 4.3.1
MM2_LOG=TRACE MM2DOCTOR_LAB_SETUP_ONLY=1 MM2DOCTOR_LAB_CAPTURE=$work/captures on_new_brokers ./fixtures/lab TestCapture
on_new_brokers ./fixtures/lab TestWorlds -parallel 3
