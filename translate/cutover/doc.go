// Package cutover has what the cutover commands report: the readiness of a wave (a set of consumer groups that move together), its
// obstacles, the events of a move, and the status of all moves. The packages below it read, judge and act, each only one of these:
//
//   - check, move and status are the commands. They put the steps in order, and take a request.Request.
//   - internal/read asks the clusters and the files, and fills in a situation.Situation.
//   - internal/obstacle and internal/note judge that value and the plan. They and the questions that they ask, in
//     internal/{scope,producer,thirdcluster,feed,sighting,ofplan,advice}, have no connection, file or clock.
//   - internal/{begin,quiet,write,verify,finish} are the steps of a move. Only write commits offsets.
//   - internal/record keeps the progress of a move in its wave's file, and has no connection.
//   - render puts all this into words, and fixscript writes fixes as scripts.
//
// Applications are observed, and never stopped.
package cutover

// SchemaVersion is the version of the JSON that the commands print. Fields may only be added.
const SchemaVersion = 1
