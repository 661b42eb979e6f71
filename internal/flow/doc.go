// Package flow holds the facts of each replication flow in a snapshot: its settings and release, the names and filters of
// its topics and groups, their offsets, and how MirrorMaker 2 translates one. Every fact is known, known to be absent, or
// unknown with a reason.
//
// A question that weighs several facts belongs in a package above this one, as a function that takes a Flow or a
// GroupPartition. A Cache keeps its answer. Each of these packages may use those before it:
//
//   - offsetbounds: where on the target does a committed offset belong?
//   - activity: does MirrorMaker 2 run, and does each partition advance?
//   - standing: what is a flow for, where does a group live, and which of its links is late?
//   - loops: do records come back to where they began?
//
// What only explains a symptom is in diagnose/internal/clues. The release and the recreation of a topic are inferred
// here, because they decide what offset syncs and checkpoints mean.
//
// Severities, findings and fixes belong in none of these packages.
package flow
