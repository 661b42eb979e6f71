package logs

import (
	"cmp"
	"hash/maphash"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

type aggregator struct {
	out                   FileSummary
	events                int64
	sawConnect, sawBroker bool
	flows                 map[string]bool // flows named in the log; true if seen replicating or checkpointing
	problems, routine     map[messageKey]*Message
	// Logs are repetitive, so the classification of each warning is cached by fingerprint.
	cache map[uint64][]*Message
	seed  maphash.Seed

	errors        map[errorKey]*FlowError
	errorCache    map[uint64]*FlowError   // by fingerprint; nil for a harmless message
	recurring     map[uint64]*FlowMessage // by a hash of log statement and client
	sawKafkaTrace bool
	startupEndsAt int64 // time (ms) of the latest worker start, plus startupMs
}

type messageKey struct {
	kind, group, topic, flow, connector string
	fingerprint                         uint64
}

const (
	maxFlows        = 100
	maxCacheEntries = 50_000
)

func newAggregator() *aggregator {
	return &aggregator{
		seed:       maphash.MakeSeed(),
		flows:      map[string]bool{},
		problems:   map[messageKey]*Message{},
		routine:    map[messageKey]*Message{},
		cache:      map[uint64][]*Message{},
		errors:     map[errorKey]*FlowError{},
		errorCache: map[uint64]*FlowError{},
		recurring:  map[uint64]*FlowMessage{},
	}
}

func (a *aggregator) add(e *event) {
	a.events++
	a.out.FirstTime, a.out.LastTime = minNonZero(a.out.FirstTime, e.timestamp), max(a.out.LastTime, e.timestamp)
	a.sawConnect = a.sawConnect || mentionsConnect(e.logger) || mentionsConnect(e.message) || mentionsConnect(e.trace)
	a.sawKafkaTrace = a.sawKafkaTrace || strings.Contains(e.trace, "org.apache.kafka.")
	a.sawBroker = a.sawBroker || !a.sawConnect && isBrokerLogger(e.logger)
	if strings.HasSuffix(strings.TrimRight(e.message, " "), "values:") {
		return // a config dump, which may contain secrets
	}
	message, connector := splitConnectorContext(e.message)
	if rest, ok := strings.CutPrefix(message, "Kafka version"); ok {
		if version := trimLeftBytes(rest, " :"); !strings.Contains(version, " ") {
			a.out.Version = strings.ToValidUTF8(truncate(version, 80), "")
			a.out.UsedLines++
		}
		return
	}
	from := Message{Flow: flowNameIn(e.message), Connector: connector}
	if from.Flow != "" && len(a.flows) < maxFlows && !a.flows[from.Flow] {
		a.flows[strings.Clone(from.Flow)] = strings.Contains(message, " checkpointing ") || strings.Contains(message, " replicating ")
	}
	if e.level == "INFO" && mm2.IsFailureBelowWarn(e.message) {
		e.level = "WARN"
	}
	if e.isWarningOrError() {
		signs := a.classifyCached(e, message, from)
		a.count(e, signs...)
		if a.countError(e, message, from) && len(signs) == 0 {
			a.out.UsedLines += e.lines
		}
		return
	}
	switch line := mm2.MatchBelowWarnLog(message); {
	case line == nil:
		a.countRecurring(e, message, from)
	case line.Kind == mm2.LineWorkerStarted, line.Kind == mm2.LineRebalance, line.Kind == mm2.LineTaskStarted, line.Kind == mm2.LineConnectorChanged:
		a.countInSeries(e, line, message, from)
	default:
		a.count(e, findOrAdd(a.routine, from, matchRoutine(line, message), 0))
	}
}

func mentionsConnect(s string) bool {
	return strings.Contains(s, "kafka.connect.") || strings.Contains(s, "connect.mirror") || strings.Contains(s, "Mirror")
}

func isBrokerLogger(logger string) bool {
	isTool := strings.HasPrefix(logger, "kafka.tools.") || strings.HasPrefix(logger, "kafka.admin.")
	return strings.HasPrefix(logger, "kafka.") && !isTool || strings.Contains(logger, "kafka.coordinator.")
}

// classifyCached calls classify only once for byte-identical log events. Looking those up is much faster than classifying them.
func (a *aggregator) classifyCached(e *event, message string, from Message) []*Message {
	exact := maphash.Comparable(a.seed, [...]string{e.level, e.message, e.trace})
	signs, ok := a.cache[exact]
	if !ok {
		signs = a.classify(e, message, from)
		if len(a.cache) < maxCacheEntries/2 {
			a.cache[exact] = signs
		}
	}
	return signs
}

// classify returns the entries of a.problems that a warning or error matches, adding them if they are new.
func (a *aggregator) classify(e *event, message string, from Message) []*Message {
	shape := fingerprint(false, e.level, e.message, e.trace)
	if signs, ok := a.cache[shape]; ok && len(signs) == 0 {
		return nil
	}
	named := fingerprint(true, e.level, e.message, e.trace)
	signs, ok := a.cache[named]
	if ok {
		return signs
	}
	for _, s := range matchProblems(e, message) {
		signs = append(signs, findOrAdd(a.problems, from, s, fingerprint(false, truncate(s.Text, maxMessageLen))))
	}
	if len(a.cache) >= maxCacheEntries {
		clear(a.cache)
	}
	if len(signs) == 0 {
		named = shape
	}
	a.cache[named] = signs
	return signs
}

// fingerprint hashes texts (FNV-1a) without their digits, so messages that differ only in offsets or times get the same hash. With
// names=true, it keeps digits that may be part of a name, as in "orders2".
func fingerprint(names bool, texts ...string) uint64 {
	sum := uint64(14695981039346656037)
	for _, s := range texts {
		counts := false
		for i := range len(s) {
			if c := s[i]; !isDigit(c) {
				counts = names && c != '=' && c != '(' && (c != ' ' || strings.HasSuffix(s[:i], "group") || strings.HasSuffix(s[:i], ":"))
			} else if !counts {
				continue
			}
			sum = (sum ^ uint64(s[i])) * 1099511628211
		}
	}
	return sum
}

// findOrAdd returns the entry of kept for log message s, adding one if necessary. from supplies the flow and connector,
// and words is a hash that tells different texts apart. It returns nil if the message is new and kept already has
// maxDistinctMessages entries.
func findOrAdd(kept map[messageKey]*Message, from Message, s snapshot.LogMessage, words uint64) *Message {
	key := messageKey{s.Kind, truncate(s.Group, maxMessageLen), truncate(s.Topic, maxMessageLen), from.Flow, from.Connector, words}
	if at := kept[key]; at != nil || len(kept) >= maxDistinctMessages {
		return at
	}
	for _, name := range []*string{&key.group, &key.topic, &key.flow, &key.connector} {
		*name = strings.Clone(*name)
	}
	s.Exception = strings.Clone(s.Exception)
	s.Text, s.Group, s.Topic = sanitizeMessage(s.Text), strings.ToValidUTF8(key.group, ""), strings.ToValidUTF8(key.topic, "")
	kept[key] = &Message{s, key.flow, key.connector}
	return kept[key]
}

func (a *aggregator) count(e *event, signs ...*Message) {
	if len(signs) > 0 {
		a.out.UsedLines += e.lines
	}
	for _, s := range signs {
		if s == nil {
			a.out.Dropped++
			continue
		}
		s.Count++
		s.FirstSeen, s.LastSeen = minNonZero(s.FirstSeen, e.timestamp), max(s.LastSeen, e.timestamp)
	}
}

func (a *aggregator) result(name string, lines int64) *FileSummary {
	out := a.out
	out.File, out.Lines = name, lines
	out.Flows = slices.Sorted(maps.Keys(a.flows))
	out.ActiveFlows = slices.DeleteFunc(slices.Clone(out.Flows), func(f string) bool { return !a.flows[f] })
	out.Problems, out.Events = sortedMessages(a.problems), sortedMessages(a.routine)
	for _, x := range a.errors {
		out.Errors = append(out.Errors, *x)
	}
	slices.SortFunc(out.Errors, func(a, b FlowError) int {
		return cmp.Or(compareErrors(a.LogError, b.LogError), cmp.Compare(a.Flow, b.Flow))
	})
	out.Recurring = a.currentRecurring(name)
	if a.sawBroker {
		out.Errors, out.Recurring = nil, nil
		// A broker logs its own version, and errors about any client. So drop the version, and keep the errors only as supporting evidence.
		out.Version, out.Problems, out.Events = "", nil, append(out.Events, out.Problems...)
	}
	return &out
}

func sortedMessages(signs map[messageKey]*Message) (out []Message) {
	for _, s := range signs {
		out = append(out, *s)
	}
	slices.SortFunc(out, compareMessages)
	return out
}

// hasKafkaErrors reports whether any error has a known cause, stops a worker or task, or comes from one of Kafka's clients.
func (a *aggregator) hasKafkaErrors() bool {
	for _, x := range a.errors {
		if x.Cause+x.Stops+x.Task != "" || clientPrefix.MatchString(x.Text) || strings.Contains(x.Text, "org.apache.kafka.") {
			return true
		}
	}
	return a.sawKafkaTrace
}

// hasOnlyVersionLines reports whether the input consists only of "Kafka version" lines, such as the output of grep.
func (a *aggregator) hasOnlyVersionLines() bool {
	return a.out.Version != "" && a.out.UsedLines == a.events
}
