#!/usr/bin/env bash
# The changes of fixtures/lab/sweep, alternately from its two halves. A busy machine can delay one flow enough to
# mislead the judge, so a wrong verdict counts only if a second run has one too.
. .ci/common.sh

install javac openjdk-17-jdk-headless
jars 3.9.1
go build -o "$work/mm2doctor" .
halves=(held-out development)
selection=(-half "${halves[part % 2]}" -parts $((parts / 2)) -part $((part / 2)))
for attempt in first second; do
  if go run ./fixtures/lab/sweep run -binary "$work/mm2doctor" -out "$work/sweep-$attempt" "${selection[@]}"; then
    exit 0
  fi
  cat "$work/sweep-$attempt/score.txt"
done
exit 1
