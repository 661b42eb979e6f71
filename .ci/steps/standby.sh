#!/usr/bin/env bash
# follow while brokers stop one after another, on Kafka with ZooKeeper, and behind other replicators.
. .ci/common.sh

jars 4.1.1 3.9.1 2.8.2
on_new_brokers ./fixtures/lab TestStandbyOfCopiers
on_new_brokers ./fixtures/lab TestStandbyOnZooKeeper
on_new_brokers ./fixtures/lab TestStandbyOnThreeBrokers
