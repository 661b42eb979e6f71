#!/usr/bin/env bash
# The changes of fixtures/lab/sweep, alternately from its two halves. A busy machine can delay one flow enough to
# mislead the judge, so a wrong verdict counts only if a second run has one too.
. .ci/common.sh

jars 3.9.1
go build -o "$work/mm2doctor" .
halves=(held-out development)
# The last parts take the faults that end no task. These wait longer, so each part has fewer of them.
running_parts=4
other_parts=$((parts - running_parts))
if ((part < other_parts)); then
  selection=(-half "${halves[part % 2]}" -parts $((other_parts / 2)) -part $((part / 2)))
else
  selection=(-running -half both -parts "$running_parts" -part "$part")
fi
for attempt in first second; do
  if go run ./fixtures/lab/sweep run -binary "$work/mm2doctor" -out "$work/sweep-$attempt" "${selection[@]}"; then
    exit 0
  fi
  cat "$work/sweep-$attempt/score.txt"
done
exit 1
