package wire

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// otherClusterError means that two addresses of one cluster lead to different clusters.
type otherClusterError struct{ addr, id, firstAddr, firstID string }

func (e otherClusterError) Error() string {
	return fmt.Sprintf("%s leads to the cluster with the id %s, but %s to %s", e.addr, e.id, e.firstAddr, e.firstID)
}

func (e otherClusterError) CauseAndFix() (why, next string) {
	return e.Error(), "name the Kubernetes cluster in which these brokers run with --source-context, or map their addresses with --resolve"
}

// checkSameCluster returns an error if broker n reports a different cluster id than the first broker that this client
// contacted. A custom dialer chooses a route for each address, and the brokers of two sites often have the same host
// names. Without the check, a write could reach another cluster than the bootstrap address does.
func (c *Client) checkSameCluster(ctx context.Context, n node, versions map[int16][2]int16) error {
	req := kmsg.NewPtrMetadataRequest()
	req.Version, req.Topics, req.AllowAutoTopicCreation = min(versions[req.Key()][1], versionRangeOf(req.Key()).hi), []kmsg.MetadataRequestTopic{}, false
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	if _, err := c.send(ctx, n, req, resp, nil); err != nil {
		return err
	}
	id := stringOrEmpty(resp.ClusterID)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.firstCluster.addr == "" {
		c.firstCluster.addr, c.firstCluster.id = n.addr, id
	}
	if id != c.firstCluster.id {
		return otherClusterError{n.addr, id, c.firstCluster.addr, c.firstCluster.id}
	}
	return nil
}
