#!/usr/bin/env bash
# Each turn takes a thirtieth of the lab's scenarios, and those of one other release. fixtures/lab/all.sh runs all.
. .ci/common.sh

others=(2.8.2 3.3.1 3.4.0 3.5.1 3.6.2 3.7.0 3.8.1 4.1.1)
other=${others[turn % ${#others[@]}]}
jars 4.1.1 3.9.1 4.3.1 "$other"
export MM2DOCTOR_LAB_AT_ONCE=3
MM2DOCTOR_LAB_MM2=3.9.1,4.3.1 lab_test ./fixtures/lab '^TestLab$' -parts 30 -part "$turn"
MM2DOCTOR_LAB_MM2=$other lab_test ./fixtures/lab '^TestLab$/.*/^(healthy-plain|206-restart|314|403|405|406-connect)$'
