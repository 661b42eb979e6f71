package collect

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/topiccache"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// storageKind is one of the three topics of a Connect cluster. Connect has no default names for them, but people call them
// after their settings, and alike: connect-configs, connect-status and connect-offsets.
type storageKind struct {
	word        *lazy.Regexp // the part of the name that tells the three apart
	keyPrefixes []string
}

var (
	configStorage = storageKind{lazy.MustCompile(`(?i)config(?:uration)?s?`), []string{
		"connector-", "task-", "commit-", "target-state-", "session-key", "restart-connector-", "tasks-fencing-", "logger-cluster-",
	}}
	statusStorage  = storageKind{lazy.MustCompile(`(?i)status(?:es)?`), []string{"status-connector-", "status-task-", "status-topic-"}}
	offsetsStorage = storageKind{lazy.MustCompile(`(?i)offsets?`), []string{`["`}}

	dedicatedStorageName = lazy.MustCompile(`mm2-(?:configs|status|offsets)\..+\.internal$`)
	connectWord          = lazy.MustCompile(`(?i)connect|mirror|mm2`)
)

const (
	// maxCandidates limits how many topics of one kind are tried on a cluster.
	maxCandidates = 32
	// maxStorageBytes limits the keys and values that are read of one candidate. A Connect cluster with hundreds of
	// connectors has more, and its REST API answers faster.
	maxStorageBytes = 64 << 20
	// probeBytes is the first fetch from a candidate, which may turn out to be an application's topic.
	probeBytes = 1 << 10
)

var (
	errNotOfConnect    = errors.New("the topic is not Kafka Connect's")
	errStorageTooLarge = fmt.Errorf("the topic has more than %d MiB", maxStorageBytes>>20)
	errProbed          = errors.New("the first record has been read")
)

// family returns what the name has in common with the other topics of its Connect cluster, or false if it is no candidate.
// The names of MSK Connect begin with two underscores; it has no REST API, and a Connect cluster for each connector.
func (k storageKind) family(topic string) (_ string, isCandidate bool) {
	words := k.word.FindAllStringSubmatchIndex(topic, -1)
	if len(words) == 0 || strings.HasPrefix(topic, "__") || dedicatedStorageName.MatchString(topic) {
		return "", false
	}
	last := words[len(words)-1]
	return topic[:last[0]] + "*" + topic[last[1]:], true
}

// among returns the topics whose names are of this kind.
func (k storageKind) among(topics []topiccache.Topic) []topiccache.Topic {
	return slices.DeleteFunc(slices.Clone(topics), func(t topiccache.Topic) bool {
		_, isCandidate := k.family(t.Name)
		return !isCandidate
	})
}

// inFamily returns the topics of this kind that belong to a config topic.
func (k storageKind) inFamily(configTopic string, topics []topiccache.Topic) []topiccache.Topic {
	wanted, _ := configStorage.family(configTopic)
	return slices.DeleteFunc(slices.Clone(topics), func(t topiccache.Topic) bool {
		family, _ := k.family(t.Name)
		return family != wanted
	})
}

func (k storageKind) hasKey(key []byte) bool {
	return slices.ContainsFunc(k.keyPrefixes, func(prefix string) bool { return bytes.HasPrefix(key, []byte(prefix)) })
}

// likeliest returns at most maxCandidates of the topics, first those whose names mention Connect or MirrorMaker 2.
func likeliest(topics []topiccache.Topic) []topiccache.Topic {
	slices.SortFunc(topics, func(a, b topiccache.Topic) int { return compareLikelihood(a.Name, b.Name) })
	return topics[:min(len(topics), maxCandidates)]
}

func compareLikelihood(a, b string) int {
	rank := func(name string) int {
		if connectWord.MatchString(name) {
			return 0
		}
		return 1
	}
	return cmp.Or(rank(a)-rank(b), cmp.Compare(a, b))
}

// mayBeStorage spares the thousands of other topics the regular expressions.
func mayBeStorage(topic string) bool {
	name := strings.ToLower(topic)
	return strings.Contains(name, "config") || strings.Contains(name, "status") || strings.Contains(name, "offset")
}

// compactedAmong returns those of a cluster's topics that are known to be compacted, as Connect requires of its own.
func compactedAmong(ctx context.Context, topics []topiccache.Topic) []topiccache.Topic {
	if len(topics) == 0 {
		return nil
	}
	names := lists.Map(topics, func(t topiccache.Topic) string { return t.Name })
	configs := topics[0].Client.DescribeTopicConfigs(ctx, names, "cleanup.policy")
	isCompact := func(e wire.ConfigEntry) bool {
		return e.Name == "cleanup.policy" && e.Value != nil && strings.Contains(*e.Value, "compact")
	}
	return slices.DeleteFunc(slices.Clone(topics), func(t topiccache.Topic) bool { return !slices.ContainsFunc(configs[t.Name].Entries, isCompact) })
}

// probe fails unless the topic can be read, and is empty or begins with a key of this kind.
func (k storageKind) probe(ctx context.Context, t topiccache.Topic) error {
	logs, err := t.ListOffsets(ctx)
	if err != nil {
		return err
	}
	for partition, log := range logs {
		if log.Start == log.End {
			continue
		}
		_, err := t.Client.ReadPartition(ctx, t.Name, partition, log.Start, log.End, wire.ReadOptions{MaxBytes: probeBytes}, func(r *kafka.Record) error {
			if !k.hasKey(r.Key) {
				return errNotOfConnect
			}
			return errProbed
		})
		if errors.Is(err, errProbed) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readCandidate passes all records of a topic to add. It gives up at the first key that is not of this kind, and beyond
// maxStorageBytes. Like Connect, it skips a record that cannot be decoded.
func (topics InternalTopics) readCandidate(ctx context.Context, k storageKind, t topiccache.Topic, add func(*kafka.Record) error) (err error) {
	if err := topics.refused.reasonFor(t); err != nil {
		return err
	}
	defer func() { topics.refused.note(t, err) }()
	if err := k.probe(ctx, t); err != nil {
		return err
	}
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	size := 0
	_, err = topics.Records.Read(ctx, t, nil, func(r *kafka.Record) {
		switch size += len(r.Key) + len(r.Value); {
		case ctx.Err() != nil:
		case !k.hasKey(r.Key):
			giveUp(errNotOfConnect)
		case size > maxStorageBytes:
			giveUp(errStorageTooLarge)
		default:
			_ = add(r)
		}
	})
	return cmp.Or(context.Cause(ctx), err)
}

// refusedTopics remembers the candidates that are of no use, so that a long-running command does not fetch them, or fill
// the authorizer's log, at every poll. nil remembers nothing.
type refusedTopics struct{ reasons sync.Map }

type topicOfClient struct {
	client *wire.Client
	name   string
}

func (r *refusedTopics) note(t topiccache.Topic, err error) {
	isLasting := errors.Is(err, errNotOfConnect) || errors.Is(err, errStorageTooLarge) || wire.ErrorCodeOf(err).IsAuthorizationFailure()
	if r != nil && isLasting {
		r.reasons.Store(topicOfClient{t.Client, t.Name}, err)
	}
}

func (r *refusedTopics) reasonFor(t topiccache.Topic) error {
	if r == nil {
		return nil
	}
	stored, _ := r.reasons.Load(topicOfClient{t.Client, t.Name})
	err, _ := stored.(error)
	return err
}
