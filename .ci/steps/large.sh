#!/usr/bin/env bash
# Millions of records on real Kafka: compare finds planted faults, and the search for an offset skips nothing. It needs 7 GB of disk.
. .ci/common.sh

jars 4.1.1
on_new_brokers ./translate/compare TestLabMirror
on_new_brokers ./translate/compare TestLabLarge -short # without its timings

fixtures/lab/lab.sh up a 4.1.1 23400
fixtures/lab/lab.sh up b 4.1.1 23402
cat >"$work/large.properties" <<PROPERTIES
clusters = a, b
a.bootstrap.servers = 127.0.0.1:23400
b.bootstrap.servers = 127.0.0.1:23402
a->b.enabled = true
a->b.topics = big.*, many.*
refresh.topics.interval.seconds = 2
replication.factor = 1
$(printf '%s.replication.factor = 1\n' {checkpoints,heartbeats,offset-syncs}.topic {config,offset,status}.storage)
PROPERTIES
# The default heap does not hold the records that MirrorMaker 2 has fetched when the target is slower than the source.
MM2_HEAP=1g fixtures/lab/lab.sh mm2 mm2 4.1.1 "$work/large.properties"
LAB_PAIR=127.0.0.1:23400,127.0.0.1:23402 lab_test ./translate/fetch '^TestLab$'
