// Package standing says how each flow, group and group partition stands. Every answer is a value, and callers add only policy
// and wording to it.
//
//   - PairOf: whether a flow is a return flow or half of a two-way pair, and whether one of its clusters is lost.
//   - Of: what a flow is for, and whether production has left its source.
//   - LaterAliasOf: whether it goes on under another source alias.
//   - GroupOf: where a group lives, and whether it has moved. RosterOf lists the groups that a flow no longer protects.
//   - RowOf: what a group has done in one partition of the target.
//   - LagOf: whether it has reached the records that were replicated last. AgeOfBasisMs dates the offset sync that shows it.
//   - ChainOf: the four links by which its offset gets there. JobsOf says the same for the whole flow, and DeadlinesOf how long
//     each step may take.
//
// Ask Row.Progress whether an offset on the target is the group's own, and Group.Move how sure it is that the whole group has gone.
//
// A diagnosis calls Prepare and Narrow before it asks. Other commands ask of a model as flow.NewModel returns it.
//
// The reasoning is in the packages below internal, so that nothing else can put its parts together to a second answer.
package standing
