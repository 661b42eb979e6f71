package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// previewWait describes, for a dry run, a wait in which the real run tells the operator to stop something. It returns
// "" for any other wait.
func previewWait(kind cutover.WaitKind, from, to string) string {
	switch kind {
	case cutover.WaitProducers:
		return fmt.Sprintf("for the producers on %q to stop. These topics get records", from)
	case cutover.WaitTransactions:
		return fmt.Sprintf("for the open transactions on %q to end", from)
	case cutover.WaitConsumers:
		return fmt.Sprintf("for the consumers on %q to stop. These groups have members", from)
	case cutover.WaitCommits:
		return fmt.Sprintf("for the commits on %q to stop. These groups commit without members", from)
	case cutover.WaitTargetConsumers:
		return fmt.Sprintf("for the consumers on %q to stop. These groups have members", to)
	case cutover.WaitTargetRecords:
		return fmt.Sprintf("until no more records arrive on %q, unless you add --accept %s. Topics",
			to, cutover.AcceptTargetWrites)
	}
	return ""
}

// describeWait returns the checklist line for a condition that the cutover waits for. isInFull adds what helps to find
// a client that should have stopped.
func (c *Checklist) describeWait(w cutover.Wait, m *history.Move, isInFull bool) (status mark, text string) {
	from, to, names := m.From.Alias, m.To.Alias, c.names(w.Names)
	member := ""
	if w.Detail != "" && len(w.Names) > 0 && (isInFull || isSetback(w.Kind)) {
		member = fmt.Sprintf(" (in %s: %s)", w.Names[0], w.Detail)
	}
	if preview := previewWait(w.Kind, from, to); c.IsDryRun && preview != "" {
		return markPlan, "The real run would wait " + preview + ": " + names + member
	}

	if w.IsForTest {
		return markYou, fmt.Sprintf("Stop the test consumers on %q. These groups have members: %s%s", to, names, member)
	}
	if request := c.requestToStop(w.Kind, m, names, member); request != "" {
		if isInFull && w.Kind == cutover.WaitConsumers {
			request += ". A stopped Kafka Streams application, static member or killed consumer stays until its session " +
				"times out, by default after 45 s."
		}
		return markYou, request
	}
	switch w.Kind {
	case cutover.WaitTargetRecords:
		return markWait, fmt.Sprintf("Records still arrive on %q: %s. If MirrorMaker 2 is catching up, wait. "+
			"Otherwise stop the producers on that cluster, or add --accept %s.", to, names, cutover.AcceptTargetWrites)
	case cutover.WaitLag:
		if m.IsConsumersOnly {
			return markWait, fmt.Sprintf("MirrorMaker 2 has yet to replicate %s that the groups have consumed or "+
				"written: %s. If this lag does not shrink, mm2doctor diagnose shows why.",
				count(int(w.Records), "record"), names)
		}
		return markWait, fmt.Sprintf("MirrorMaker 2 has yet to replicate %s: %s. If this lag does not shrink, "+
			"mm2doctor diagnose shows why. To move without these records, add --accept %s.",
			count(int(w.Records), "record"), names, cutover.AcceptLag)
	case cutover.WaitRefusal:
		return markWait, fmt.Sprintf("Nothing was written, because MirrorMaker 2 or another client changed these "+
			"groups after their offsets were planned: %s%s", names, member)
	case cutover.WaitTargetCommits:
		return markYou, fmt.Sprintf("Stop what commits on %q without joining its group: a test consumer that uses assign(), or "+
			"an mm2doctor follow with another history. Groups: %s", to, names)
	case cutover.WaitQuiet:
		if m.WasMadeWithoutSource() {
			return markWait, fmt.Sprintf("Waiting %s to confirm that no consumer of these groups runs on %q.", formatDuration(c.Quiet), to)
		}
		return markWait, fmt.Sprintf("The applications appear to be stopped. Waiting %s to confirm that they stay "+
			"stopped.", formatDuration(c.Quiet))
	case cutover.WaitResume:
		return markWait, fmt.Sprintf("These groups have not joined or committed on %q yet: %s. Start them. Or, to stop "+
			"waiting, run the same command again with --accept %s.", to, names, cutover.AcceptResumed)
	case cutover.WaitProgress:
		return markWait, fmt.Sprintf("These groups have joined on %q, but have not committed past their new offsets: "+
			"%s. If that lasts, look at their logs. To stop waiting, run the same command again with --accept %s.",
			to, names, cutover.AcceptResumed)
	case cutover.WaitOffsetSync:
		return markWait, "Checking that MirrorMaker 2 does not overwrite the new offsets of groups that have not " +
			"started yet."
	}

	text = "Trying again: " + w.Detail
	if w.Command != "" {
		text += fmt.Sprintf(". If %q is lost for good, stop this command and fail over:", from)
	}
	return markWait, text
}

// requestToStop tells the operator what to stop. It returns "" for a wait that may end by itself.
func (c *Checklist) requestToStop(kind cutover.WaitKind, m *history.Move, names, member string) string {
	from, to := m.From.Alias, m.To.Alias
	switch kind {
	case cutover.WaitProducers:
		return fmt.Sprintf("Stop the producers on %q. These topics got records in the last %s: "+
			"%s", from, formatDuration(c.Quiet), names)
	case cutover.WaitTransactions:
		return fmt.Sprintf("End the open transactions on %q, or wait for their transaction.timeout.ms: %s",
			from, names)
	case cutover.WaitConsumers:
		return fmt.Sprintf("Stop the consumers on %q. These groups still have members: %s%s", from, names, member)
	case cutover.WaitCommits:
		return fmt.Sprintf("Stop the clients that commit on %q without joining their group, such as "+
			"consumers that use assign(). Groups: %s", from, names)
	case cutover.WaitTargetConsumers:
		return fmt.Sprintf("Stop the consumers on %q: their offsets are not set yet. These groups have "+
			"members: %s%s", to, names, member)
	}
	return ""
}
