apiVersion: v2
name: mm2doctor
description: Runs mm2doctor watch or follow beside Kafka MirrorMaker 2, with metrics and alerts
home: https://github.com/mm2doctor/mm2doctor
# A release replaces these two with its own version.
version: 0.0.0
appVersion: latest
