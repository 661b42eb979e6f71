#!/usr/bin/env bash
# Migration, failover and failback of whole applications, with logins and only the printed commands and ACLs.
. .ci/common.sh

install jq jq
install curl curl
install openssl openssl
jars 4.1.1 3.9.1
lab_test ./fixtures/lab/estate '^TestSecuredEstate$'
