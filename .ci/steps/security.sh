#!/usr/bin/env bash
# Authentication to a real broker with every kind of key store, password, token and ticket, and the common mistakes.
. .ci/common.sh

PATH=$PATH:/usr/sbin
install krb5kdc krb5-kdc krb5-admin-server krb5-user
version=${MM2DOCTOR_LAB_BROKER:-4.1.1}
jars "$version"
export LAB_SECURE=127.0.0.1:23300 LAB_PKI=$MM2DOCTOR_LAB_DIR/pki LAB_VERSION=$version LAB_PORT=23320
fixtures/lab/secure-broker.sh "$version" 23300
lab_test ./internal/wire '^TestLabSecurity$'
stop_lab
fixtures/lab/all-mechanisms-broker.sh "$version" 23300
lab_test ./internal/security '^TestLab'
