#!/usr/bin/env bash
# follow outlives three renewals of each kind of credential.
. .ci/common.sh

PATH=$PATH:/usr/sbin
install krb5kdc krb5-kdc krb5-admin-server krb5-user
jars 4.1.1
lab_test ./fixtures/lab '^TestRenewal$'
