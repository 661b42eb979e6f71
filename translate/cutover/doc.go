// Package cutover moves a wave (a set of consumer groups that move together) to the other cluster step by step. Check
// says whether a wave could move, Run moves it, and ReadStatus compares all recorded moves with the clusters.
//
// The package coordinates others: obstacles (reasons not to move yet) come from diagnose and from the plan of
// translated offsets, translate/operations writes the offsets, translate/compare compares records, and
// translate/history keeps what has happened. It observes applications and never stops them. Its progress is put into
// words by cutover/render.
package cutover

// SchemaVersion is the version of the JSON that the commands print. Fields may only be added.
const SchemaVersion = 1
