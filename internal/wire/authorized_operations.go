package wire

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// ACLOperations is the set of operations that the broker's authorizer allows this client on a resource (KIP-430, 2.3).
type ACLOperations uint32

func (o ACLOperations) Has(op int) bool { return o>>op&1 == 1 }

// HasNamed is Has for an operation as Kafka's protocol spells it.
func (o ACLOperations) HasNamed(name string) bool {
	op, err := kmsg.ParseACLOperation(name)
	return err == nil && o.Has(int(op))
}

// NotDescribable stands for the operations on a resource that the broker refuses to describe. It has none of them.
const NotDescribable ACLOperations = 1 << 31

// Kafka's AclOperation codes.
const (
	ACLOperationRead     = 3 // a commit needs it on the group and on each topic
	ACLOperationWrite    = 4
	ACLOperationDescribe = 8 // on the cluster resource it permits listing all groups
)

const operationsOmitted = math.MinInt32

// AuthorizedClusterOperations returns the principal's authorized operations on the cluster; known is false if the broker does not report
// them. If they include DESCRIBE, ACLs do not filter the result of ListGroups.
func (c *Client) AuthorizedClusterOperations(ctx context.Context) (ops ACLOperations, known bool, err error) {
	err = c.retry(ctx, func(try int) error {
		n := c.anyNode(try)
		req := kmsg.NewPtrDescribeClusterRequest()
		req.IncludeClusterAuthorizedOperations = true
		r, err := c.request(ctx, n, req)
		if ErrorCodeOf(err) == kafka.UnsupportedVersion {
			return nil
		}
		if err != nil {
			return c.wrapError("DescribeCluster", n, err)
		}
		resp := r.(*kmsg.DescribeClusterResponse)
		if resp.ErrorCode == 0 && resp.ClusterAuthorizedOperations != operationsOmitted {
			ops, known = ACLOperations(uint32(resp.ClusterAuthorizedOperations)), true
		}
		return c.codeError("DescribeCluster", n, resp.ErrorCode, resp.ErrorMessage)
	})
	return ops, known, err
}

// errNoOperations is returned if a response omits the authorized operations, so that a caller does not conclude that
// the client has the permission.
var errNoOperations = errors.New("the broker does not report authorized operations")

// GroupsWithoutRead returns the groups, existing or not, for which the broker says that this client lacks READ. They are sorted.
func (c *Client) GroupsWithoutRead(ctx context.Context, groups []string) ([]string, error) {
	authorized, err := c.AuthorizedGroupOperations(ctx, groups)
	return withoutRead(authorized), err
}

// AuthorizedGroupOperations returns what this client may do on each group, existing or not, for which the broker says so.
func (c *Client) AuthorizedGroupOperations(ctx context.Context, groups []string) (map[string]ACLOperations, error) {
	authorized := map[string]ACLOperations{}
	var mu sync.Mutex
	var omitted error
	failed := c.sendToCoordinators(ctx, groups, groupsPerRequest, func(ctx context.Context, n node, part []string) map[string]error {
		// Use DescribeGroups version 5 at most. From version 6 (KIP-1043, 4.0), the broker answers with an error and
		// without the authorized operations if a group does not exist.
		r, err := c.requestInRange(ctx, n, &kmsg.DescribeGroupsRequest{Groups: part, IncludeAuthorizedOperations: true}, 3, 5)
		if err != nil {
			return failAll(part, c.wrapError("DescribeGroups", n, err))
		}
		bad := map[string]error{}
		mu.Lock()
		defer mu.Unlock()
		for _, g := range r.(*kmsg.DescribeGroupsResponse).Groups {
			switch {
			case kafka.ErrorCode(g.ErrorCode).IsAuthorizationFailure():
				authorized[g.Group] = NotDescribable
			case g.ErrorCode != 0:
				bad[g.Group] = c.codeError("DescribeGroups", n, g.ErrorCode, nil)
			case g.AuthorizedOperations == operationsOmitted:
				omitted = errNoOperations
			default:
				authorized[g.Group] = ACLOperations(g.AuthorizedOperations)
			}
		}
		return bad
	})
	for _, id := range groups {
		switch err := failed[id]; {
		case ErrorCodeOf(err).IsAuthorizationFailure(): // FindCoordinator was refused
			authorized[id] = NotDescribable
		case err != nil:
			omitted = c.groupError(err, id) // the answers for the other groups stand
		}
	}
	return authorized, omitted
}

// TopicsWithoutRead returns the topics for which the broker says that this client lacks READ. They are sorted.
func (c *Client) TopicsWithoutRead(ctx context.Context, topics []string) ([]string, error) {
	authorized, err := c.AuthorizedTopicOperations(ctx, topics)
	return withoutRead(authorized), err
}

func withoutRead(authorized map[string]ACLOperations) (denied []string) {
	for name, operations := range authorized {
		if !operations.Has(ACLOperationRead) {
			denied = append(denied, name)
		}
	}
	slices.Sort(denied)
	return denied
}

// AuthorizedTopicOperations returns what this client may do on each topic for which the broker says so. Apache Kafka
// does so also for a topic that does not exist.
func (c *Client) AuthorizedTopicOperations(ctx context.Context, topics []string) (map[string]ACLOperations, error) {
	authorized := map[string]ACLOperations{}
	req := &kmsg.MetadataRequest{IncludeTopicAuthorizedOperations: true, Topics: []kmsg.MetadataRequestTopic{}}
	for _, t := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &t})
	}
	var omitted error
	err := c.retry(ctx, func(try int) error {
		n := c.anyNode(try)
		r, err := c.requestInRange(ctx, n, req, 8, versionRangeOf(req.Key()).hi)
		if err != nil {
			return c.wrapError("Metadata", n, err)
		}
		for _, t := range r.(*kmsg.MetadataResponse).Topics {
			switch {
			case kafka.ErrorCode(t.ErrorCode).IsAuthorizationFailure():
				authorized[stringOrEmpty(t.Topic)] = NotDescribable
			case t.ErrorCode != 0 && !ACLOperations(t.AuthorizedOperations).Has(ACLOperationDescribe):
			case t.AuthorizedOperations == operationsOmitted:
				omitted = errNoOperations
			default:
				authorized[stringOrEmpty(t.Topic)] = ACLOperations(t.AuthorizedOperations)
			}
		}
		return nil
	})
	return authorized, cmp.Or(err, omitted)
}

// TransactionalIDsWithoutDescribe returns the ids that this client may not describe (KIP-664, 3.0). Any broker tests the
// ACLs first. Looking up the coordinator would create __transaction_state.
func (c *Client) TransactionalIDsWithoutDescribe(ctx context.Context, ids []string) (denied []string, _ error) {
	n := c.anyNode(0)
	r, err := c.request(ctx, n, &kmsg.DescribeTransactionsRequest{TransactionalIDs: ids})
	if err != nil {
		return nil, c.wrapError("DescribeTransactions", n, err)
	}
	for _, state := range r.(*kmsg.DescribeTransactionsResponse).TransactionStates {
		if kafka.ErrorCode(state.ErrorCode) == kafka.TransactionalIDDenied {
			denied = append(denied, state.TransactionalID)
		}
	}
	return denied, nil
}
