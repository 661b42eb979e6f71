package wire

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	offsetsTopic = "__consumer_offsets"
	shareTopic   = "__share_group_state"
)

// RequestGuard lets Client send only allowlisted requests, judged by API key and field values. The zero value is read-only.
type RequestGuard struct{ write bool }

// ReadOnlyGuard returns a RequestGuard that allows only requests that cannot change broker state.
func ReadOnlyGuard() RequestGuard { return RequestGuard{} }

// AllowOffsetWritesGuard returns a RequestGuard that also allows committing and deleting offsets, deleting empty groups, and a FindCoordinator
// that may create __consumer_offsets. It is only for the commands that set offsets.
func AllowOffsetWritesGuard() RequestGuard { return RequestGuard{write: true} }

type BlockedRequestError struct {
	API, Reason   string
	WritesAllowed bool // the client was allowed to write offsets
}

func (r *BlockedRequestError) Error() string {
	if r.WritesAllowed {
		return fmt.Sprintf("%s was not sent: %s; this connection only reads, and writes only committed offsets", r.API, r.Reason)
	}
	return fmt.Sprintf("%s was not sent: %s; this connection is read-only", r.API, r.Reason)
}

// permission says when RequestGuard allows a request. The zero value never does.
type permission struct {
	isWrite bool
	// objection returns the reason to block the request, or "".
	objection func(kmsg.Request, guardContext) string
}

var (
	// plainRead is for a request that changes nothing on a broker, whatever its fields are.
	plainRead   = permission{objection: func(kmsg.Request, guardContext) string { return "" }}
	offsetWrite = permission{isWrite: true, objection: writesWhileReadOnly}
)

const notListed = "it is not on the list of read-only requests"

// readUnless is for a read that has a side effect with some field values, or in some states of the cluster.
func readUnless[R kmsg.Request](objection func(R, guardContext) string) permission {
	return permission{objection: func(req kmsg.Request, c guardContext) string {
		if r, ok := req.(R); ok {
			return objection(r, c)
		}
		return notListed
	}}
}

func permissionOf(req kmsg.Request) permission { return requestRules[kmsg.Key(req.Key())].permission }

func isWriteRequest(req kmsg.Request) bool { return permissionOf(req).isWrite }

// clusterState is what RequestGuard must know about the cluster to decide whether a request could change it.
type clusterState interface {
	topicKnownToExist(internalTopic string) bool // guards against requests that would auto-create the topic
	shareEpoch(group string, topic [16]byte, partition int32) (int32, bool)
}

type guardContext struct {
	clusterState
	writesAllowed bool
}

func (g RequestGuard) check(req kmsg.Request, c clusterState) error {
	reason := notListed
	if objection := permissionOf(req).objection; objection != nil {
		reason = objection(req, guardContext{c, g.write})
	}
	if reason == "" {
		return nil
	}
	return &BlockedRequestError{API: kmsg.NameForKey(req.Key()), Reason: reason, WritesAllowed: g.write}
}
