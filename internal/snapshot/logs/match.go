package logs

import (
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var (
	denied = lazy.MustCompile(`\b(?:Topic|Group|Cluster|TransactionalId)AuthorizationException\b|Not authorized to access (?:topics|group|checkpoints topic)|Topic authorization failed for topics`)

	deniedTopics     = regexp.MustCompile(`(?:Not authorized to access topics|Topic authorization failed for topics):? \[([^\]]+)\]`)
	deniedTopic      = regexp.MustCompile(`Not authorized to access (?:checkpoints )?topic ([\w.-]+)`)
	deniedGroup      = lazy.MustCompile(`Not authorized to access group: ([^\s,]+)|offsets for consumer group (\S+) on |Error querying (?:offsets )?for consumer group (\S+) on cluster`)
	deniedPartitions = lazy.MustCompile(`Failed altering (?:consumer )?group offsets for the following partitions: \[([^\]]+)\]`)

	// cleanShutdown matches harmless errors from closing the admin client during an offset commit (seen on 3.9.1).
	cleanShutdown = []string{"AdminClient is closing", "The AdminClient thread has exited", "Cannot accept new calls", "WakeupException",
		"InterruptedException", "thread is shutting down"}
)

// matchProblems returns the known bugs and failures that a warning or error, including its stack trace, indicates.
func matchProblems(e *event, message string) (out []snapshot.LogMessage) {
	line, known := mm2.MatchWarnOrErrorLog(message, e.trace), knownBugIDs(e)
	if line == nil && len(known) == 0 || mm2.ContainsAny(e.trace, cleanShutdown) || mm2.ContainsAny(message, cleanShutdown) {
		return nil
	}
	group := line.ExtractGroupID(message)
	for _, id := range known {
		out = append(out, snapshot.LogMessage{Kind: id, Group: group, Text: mm2.WithoutRecordData(message)})
	}
	if line == nil {
		return out
	}
	exception, text, cause := rootCause(message, e.trace)
	sign := snapshot.LogMessage{
		Kind:             line.Kind,
		Group:            group,
		Text:             text,
		Exception:        exception,
		Codes:            line.Codes,
		BlocksOffsetSync: line.BlocksOffsetSync,
	}
	if cause != nil && group == "" {
		sign.Cause = cause.ID
	}
	if line.Kind != mm2.LineAclDenied {
		out = append(out, sign)
	}
	if denied.MatchString(message) {
		sign.Text = mm2.WithoutRecordData(message)
	} else if !denied.MatchString(e.trace) {
		return out
	}
	return append(out, authorizationFailures(sign, message+"\n"+e.trace)...)
}

// authorizationFailures returns one entry for each topic or group named in an authorization error.
func authorizationFailures(sign snapshot.LogMessage, whole string) (out []snapshot.LogMessage) {
	if sign.Kind = mm2.LineAclDenied; !slices.Contains(sign.Codes, 602) {
		sign.Codes = append(slices.Clip(sign.Codes), 602)
	}
	if m := deniedGroup.FindStringSubmatch(whole); m != nil && sign.Group == "" {
		sign.Group = strings.TrimRight(m[1]+m[2]+m[3], ".")
	}
	var topics []string
	for _, re := range []*regexp.Regexp{deniedTopics, deniedTopic} {
		if m := re.FindStringSubmatch(whole); m != nil {
			topics = append(topics, strings.Split(m[1], ",")...)
		}
	}
	if m := deniedPartitions.FindStringSubmatch(whole); m != nil && strings.Contains(whole, "TopicAuthorization") {
		for p := range strings.SplitSeq(m[1], ",") {
			p = strings.TrimSpace(p)
			if i := strings.LastIndexByte(p, '-'); i > 0 {
				topics = append(topics, p[:i])
			}
		}
	}
	seen := map[string]bool{}
	for _, t := range topics[:min(len(topics), 20)] {
		if sign.Topic = strings.TrimSpace(t); sign.Topic != "" && !seen[sign.Topic] {
			seen[sign.Topic] = true
			out = append(out, sign)
		}
	}
	if len(out) == 0 {
		out = append(out, sign)
	}
	return out
}

// matchRoutine builds the LogMessage for a known message that indicates no problem, extracting any group and topic name.
func matchRoutine(line *mm2.KnownLogMessage, message string) snapshot.LogMessage {
	sign := snapshot.LogMessage{Kind: line.Kind, Text: message, Codes: line.Codes}
	switch line.Kind {
	case mm2.LineUntranslatable: // the message contains "translateDownstream(GROUP,"
		sign.Group = textBetween(message, "translateDownstream(", ",")
		partition := textBetween(message, "topicPartition=", ",")
		sign.Topic = partition[:max(0, strings.LastIndexByte(partition, '-'))]
	case mm2.LineAclDenied:
		sign.Group, sign.Topic = textBetween(message, "Group:LITERAL:", " "), textBetween(message, "Topic:LITERAL:", " ")
	case mm2.LineGroupsFound, mm2.LineReplicating:
		sign.Text, _, _ = strings.Cut(message, ": [")
	}
	return sign
}

func textBetween(s, before, after string) string {
	_, s, _ = strings.Cut(s, before)
	s, _, _ = strings.Cut(s, after)
	return s
}
