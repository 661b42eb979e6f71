// Package cutover moves a wave of consumer groups to the other cluster step by step. Check says whether a wave could
// move, Run moves it, and ReadStatus compares all recorded moves with the clusters.
//
// It has no judgement of its own: obstacles come from diagnose and from a plan, offsets are written by
// translate/operations, records are compared by translate/compare, and translate/history keeps what has happened. It
// observes applications and never stops them. Sentences about its progress belong to cutover/render.
package cutover

// SchemaVersion is the version of the JSON that the commands print. Fields may only be added.
const SchemaVersion = 1
