package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"

	kafkago "github.com/segmentio/kafka-go"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// RequestError describes a failed request, or an error for one topic, partition or group in a response.
type RequestError struct {
	Alias          string
	API            string          // Kafka API name, such as "OffsetFetch"
	Resource       string          // affected topic, partition or group; empty for the whole request
	Broker         int32           // -1 if the request was not for a specific broker
	Code           kafka.ErrorCode // 0 if the broker returned no error code
	Err            error           // the cause if Code is 0, otherwise the broker's error message
	Hint           string          // suggested fix; overrides the default advice for Code
	OutcomeUnknown bool            // the failed write may still have been applied
}

var (
	errNoProgress   = errors.New("no progress within the timeout")
	errUnresponsive = fmt.Errorf("%w: the broker was unresponsive earlier, and is skipped for a while", errNoProgress)
)

func (e *RequestError) Error() string {
	if overdue := AsDeadlineError(e.Err); overdue != nil {
		return overdue.Error()
	}
	var b strings.Builder
	if e.Alias != "" {
		fmt.Fprintf(&b, "cluster %s: ", e.Alias)
	}
	b.WriteString(e.API)
	if e.Resource != "" {
		b.WriteString(" of " + e.Resource)
	}
	if e.Broker >= 0 {
		fmt.Fprintf(&b, " on broker %d", e.Broker)
	}
	b.WriteString(" failed: ")
	b.WriteString(e.Cause())
	if e.OutcomeUnknown {
		b.WriteString("; the write may still have succeeded: check the group's offsets before continuing")
	}
	if n := e.Fix(); n != "" {
		b.WriteString("; " + n)
	}
	return b.String()
}

func (e *RequestError) Cause() string {
	if e.Code == 0 {
		if e.Err == nil {
			return "unknown error"
		}
		if own, ok := errors.AsType[explainedError](e.Err); ok {
			why, _ := own.CauseAndFix()
			return why
		}
		if p := explainNetError(e.Err); p != "" {
			return e.Err.Error() + " (" + p + ")"
		}
		return e.Err.Error()
	}
	s := e.Code.Name()
	if w, ok := errorHelp[e.Code]; ok {
		s += " (" + w.why + ")"
	}
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

func (e *RequestError) Fix() string {
	if e.Hint != "" {
		return e.Hint
	}
	if w, ok := errorHelp[e.Code]; ok && e.Code != 0 {
		return w.next
	}
	if own, ok := errors.AsType[explainedError](e.Err); ok {
		_, next := own.CauseAndFix()
		return next
	}
	switch {
	case errors.As(e.Err, new(wrongProtocolError)):
		return "check the address and security.protocol"
	case errors.As(e.Err, new(corruptBatchError)):
		return "run again; if the same batch fails again, it is corrupt in the log: inspect it with kafka-dump-log.sh"
	case errors.As(e.Err, new(malformedError)):
		return "check what is between this host and the broker (a proxy, a load balancer, a forwarded port), and run again"
	case errors.Is(e.Err, errLoginRate):
		return "run again or increase --timeout; if it persists, set reconnect.backoff.ms=1000 in the broker's other clients, " +
			"or use a larger broker type"
	case errors.Is(e.Err, errNoProgress):
		return "increase --timeout, or check whether the broker is overloaded"
	case e.Broker >= 0 && dialFailed(e.Err):
		return fmt.Sprintf("make the address that broker %d advertises reachable from here, or map it with --resolve", e.Broker)
	case errors.Is(e.Err, errQuotaExceeded):
		return "raise consumer_byte_rate for this user and client ID; see mm2doctor explain limits"
	case errors.Is(e.Err, errRemoteQueueFull):
		return "check the broker's log, its remote store and remote.log.reader.max.pending.tasks"
	case errors.Is(e.Err, errRemoteStorageSlow):
		return "increase --timeout, or check the broker's remote store and remote.fetch.max.wait.ms"
	case e.Err != nil && isTransient(e.Err):
		return "run again when the broker is back"
	}
	return ""
}

func (e *RequestError) Unwrap() []error {
	var out []error
	if e.Code != 0 {
		out = append(out, e.Code)
	}
	if e.Err != nil {
		out = append(out, e.Err)
	}
	return out
}

var errorHelp = map[kafka.ErrorCode]struct{ why, next string }{
	kafka.OffsetOutOfRange:           {"the offset is not in the log", "the log was truncated, or retention removed the records: read again"},
	kafka.UnknownTopicOrPartition:    {"the topic or partition is unknown to the broker", "check the name; a newly created topic takes a moment to appear"},
	kafka.LeaderNotAvailable:         {"the partition has no leader", "bring its replicas back online"},
	kafka.NotLeaderOrFollower:        {"the partition leader is changing", "run again in a moment"},
	kafka.CoordinatorLoadInProgress:  {"the group coordinator is still loading offsets", "run again in a moment"},
	kafka.CoordinatorNotAvailable:    {"the group has no coordinator", "check the partitions of __consumer_offsets: one without a leader blocks its groups"},
	kafka.NotCoordinator:             {"the group coordinator is changing", "run again in a moment"},
	kafka.TopicAuthorizationFailed:   {"denied by an ACL, which may also hide that the topic does not exist", "grant Describe (and Read for records, DescribeConfigs for settings) on the topic"},
	kafka.GroupAuthorizationFailed:   {"denied by an ACL", "grant Describe on the group"},
	kafka.ClusterAuthorizationFailed: {"denied by an ACL", "grant Describe on the cluster"},
	kafka.UnsupportedVersion:         {"the broker is too old for this request, or the feature is disabled", ""},
	kafka.SASLAuthenticationFailed:   {"the broker rejected the credentials", "check the username and password in sasl.jaas.config"},
	kafka.UnsupportedSASLMechanism:   {"the listener does not offer the mechanism", "set sasl.mechanism to one that it offers"},
	kafka.IllegalSASLState:           {"the listener does not expect SASL authentication", "use security.protocol=PLAINTEXT or SSL, or another listener"},
	kafka.GroupIDNotFound:            {"there is no such group of this type", ""},
	kafka.OffsetMetadataTooLarge:     {"the commit metadata is longer than offset.metadata.max.bytes", "shorten it"},
	kafka.InvalidGroupID:             {"the broker does not accept this group ID", ""},
	kafka.IllegalGeneration:          {"the group has a different generation", "check whether it has members"},
	kafka.UnknownMemberID:            {"the group has active members, and only they can commit its offsets", "stop its consumers, wait until the group is Empty, and run again"},
	kafka.RebalanceInProgress:        {"the group is rebalancing", "stop its consumers, wait until the group is Empty, and run again"},
	kafka.InvalidCommitOffsetSize:    {"the commit exceeds the maximum record size of " + offsetsTopic, "commit fewer partitions at once, or shorter metadata"},
	kafka.NonEmptyGroup:              {"the group has active members", "stop its consumers, wait until the group is Empty, and run again"},
	kafka.FencedLeaderEpoch:          {"the leader epoch is older than the broker's", ""},
	kafka.GroupSubscribedToTopic:     {"the group is subscribed to the topic", "stop its consumers, wait until the group is Empty, and run again"},
	kafka.UnstableOffsetCommit:       {"a transaction that commits the group's offsets is open", "run again in a moment"},
	kafka.StaleMemberEpoch:           {"the group has active members, and only they can commit its offsets", "stop its consumers, wait until the group is Empty, and run again"},
}

// IsOutcomeUnknown reports whether a failed write may still have been applied: the request got no response, or the coordinator could not confirm its
// own log append.
func IsOutcomeUnknown(err error) bool {
	var e *RequestError
	return errors.As(err, &e) && e.OutcomeUnknown
}

func ErrorCodeOf(err error) kafka.ErrorCode {
	var e *RequestError
	if errors.As(err, &e) && e.Code != 0 {
		return e.Code
	}
	if k, ok := errors.AsType[kafka.ErrorCode](err); ok {
		return k
	}
	if g, ok := errors.AsType[kafkago.Error](err); ok {
		return kafka.ErrorCode(g)
	}
	return 0
}

func (c *Client) wrapError(api string, n node, err error) error {
	if err == nil {
		return nil
	}
	if _, ok := errors.AsType[*RequestError](err); ok {
		return err
	}
	out := &RequestError{Alias: c.alias, API: api, Broker: n.id}
	var k kafka.ErrorCode
	switch {
	case errors.As(err, &k):
		out.Code = k
		if err.Error() != k.Error() {
			out.Err = err
		}
	default:
		out.Code, out.Err = ErrorCodeOf(err), err
	}
	if out.Code == kafka.SASLAuthenticationFailed {
		out.Hint = c.authenticationAdvice()
	} else if isTLSAlert(err) {
		out.Hint = c.expiredCertificateAdvice()
	} else if errors.Is(err, errNoProgress) && out.Hint == "" {
		out.Hint = c.cfg.TimeoutHint
	}
	return out
}

// codeError converts a response's error code and optional message to a *RequestError. It returns nil for code 0.
func (c *Client) codeError(api string, n node, code int16, text *string) error {
	if code == 0 {
		return nil
	}
	e := &RequestError{Alias: c.alias, API: api, Broker: n.id, Code: kafka.ErrorCode(code)}
	if text != nil && *text != "" {
		e.Err = errors.New(*text)
	}
	return e
}

func withResource(err error, entry string) error {
	var e *RequestError
	if !errors.As(err, &e) || e.Resource != "" {
		return err
	}
	named := *e
	named.Resource = entry
	return &named
}

func isTransient(err error) bool {
	if err == nil || errors.Is(err, errNoProgress) || errors.Is(err, context.Canceled) {
		return false
	}
	if _, ok := errors.AsType[fatalError](err); ok { // errors from callbacks are never retried
		return false
	}
	if code := ErrorCodeOf(err); code != 0 {
		return code.Retriable() || errors.Is(err, errRemoteQueueFull)
	}
	if errors.As(err, new(wrongProtocolError)) {
		return false
	}
	if isCorrupt(err) {
		return true
	}
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return dns.IsTimeout || dns.IsTemporary
	}
	var ne net.Error
	for _, e := range []error{io.EOF, io.ErrUnexpectedEOF, syscall.ECONNRESET, syscall.ECONNREFUSED, syscall.ECONNABORTED, syscall.EPIPE, net.ErrClosed, os.ErrDeadlineExceeded, errUnknownBroker, ErrEmptyFetch, errRemoteStorageSlow} {
		if errors.Is(err, e) {
			return true
		}
	}
	return errors.As(err, &ne) && ne.Timeout()
}

// isCorrupt reports whether a response or record batch could not be decoded, possibly because of corruption in transit.
func isCorrupt(err error) bool {
	return errors.As(err, new(malformedError)) || errors.As(err, new(corruptBatchError))
}

var errUnknownBroker = errors.New("the broker is not in the cluster's metadata")

func dialFailed(err error) bool {
	var op *net.OpError
	var dns *net.DNSError
	return errors.As(err, &op) && op.Op == "dial" || errors.As(err, &dns)
}

func explainNetError(err error) string {
	var dns *net.DNSError
	switch {
	case errors.As(err, &dns):
		return "the host name does not resolve from here"
	case errors.As(err, new(malformedError)):
		return "the response is not from a Kafka broker"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "nothing is listening on that port"
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, io.ErrUnexpectedEOF):
		return "the broker closed the connection"
	case errors.Is(err, errNoProgress), errors.Is(err, os.ErrDeadlineExceeded):
		return "the broker accepts connections but does not respond"
	}
	return ""
}
