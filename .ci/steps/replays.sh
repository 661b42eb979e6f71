#!/usr/bin/env bash
# Simulations are replayed on real MirrorMaker 2.
. .ci/common.sh

jars 4.1.1 2.8.2 3.6.2 3.9.1 4.3.1
on_new_brokers ./fixtures/lab TestWorlds -parallel 3
