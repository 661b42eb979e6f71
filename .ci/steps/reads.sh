#!/usr/bin/env bash
# Every kind of read from a real broker: with transactions, compaction, quotas, a stalled process and closed connections.
. .ci/common.sh

jars 4.1.1
export LAB_BROKER=127.0.0.1:23200 LAB_VERSION=4.1
fixtures/lab/lab.sh up alone 4.1.1 23200 log.cleaner.backoff.ms=500
lab_test ./internal/wire '^TestLab$'
LAB_PID=$(cat "$MM2DOCTOR_LAB_DIR/run/alone.pid") lab_test ./internal/wire '^TestLabPages'
stop_lab
fixtures/lab/lab.sh up idle 4.1.1 23200 connections.max.idle.ms=2000
LAB_IDLE=1 lab_test ./internal/wire '^TestLabIdle$'
