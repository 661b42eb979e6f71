package wire

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// OtherClusterError means that a connection leads to another cluster than the client's first connection did.
type OtherClusterError struct {
	ID, ExpectedID string

	broker     node
	dialedAddr string // the broker's address after Config.AddressMap
	firstAddr  string
}

func (e *OtherClusterError) Error() string {
	why, _ := e.CauseAndFix()
	return why
}

func (e *OtherClusterError) CauseAndFix() (why, next string) {
	addr := e.broker.addr
	if e.dialedAddr != addr {
		addr += " (mapped to " + e.dialedAddr + ")"
	}
	mismatch := fmt.Sprintf("leads to another cluster: its id is %s, but %s reported %s", e.ID, e.firstAddr, e.ExpectedID)
	switch {
	case e.broker.addr == e.firstAddr:
		return fmt.Sprintf("%s led to cluster %s, and now leads to %s", addr, e.ExpectedID, e.ID),
			"check the DNS name, load balancer or tunnel behind that address; if the cluster was replaced, start mm2doctor again"
	case e.broker.id < 0:
		return "the bootstrap address " + addr + " " + mismatch, "list the brokers of only one cluster in bootstrap.servers"
	}
	return fmt.Sprintf("broker %d advertises %s, which %s", e.broker.id, addr, mismatch),
		fmt.Sprintf("correct advertised.listeners of broker %d, since MirrorMaker 2 may reach the wrong cluster too. If the address "+
			"is wrong only from this host, add --resolve %s=HOST:PORT, or on Kubernetes --source-context", e.broker.id, e.broker.addr)
}

// clusterIDCheck asks a connection for its cluster id (KIP-78), before any other response on it is used. The brokers of two
// sites often have the same ids, host names and topics, so the wrong one gives plausible answers. One check for each address
// would not do: a DNS name, a load balancer or a tunnel can lead elsewhere at the next dial.
type clusterIDCheck struct {
	client *Client
	broker node
	req    *kmsg.MetadataRequest
}

func metadataWithoutTopics() *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics, req.AllowAutoTopicCreation = []kmsg.MetadataRequestTopic{}, false
	return req
}

// newClusterIDCheck needs the API versions of the broker to be known.
func (c *Client) newClusterIDCheck(n node) (clusterIDCheck, error) {
	req := metadataWithoutTopics()
	usable := versionRangeOf(req.Key())
	c.mu.Lock()
	version, ok := pickVersion(c.versions[n.addr], req.Key(), usable.lo, usable.hi)
	c.mu.Unlock()
	if !ok {
		return clusterIDCheck{}, errUnsupported
	}
	req.Version = version
	return clusterIDCheck{c, n, req}, c.checkAndRecord(n, req)
}

// readResponse returns an *OtherClusterError if the connection leads to another cluster.
func (k clusterIDCheck) readResponse(conn *brokerConn, progress func()) error {
	frame, err := conn.receive(nil, progress)
	if err != nil {
		return err
	}
	resp := kmsg.NewPtrMetadataResponse()
	if _, err := decodeResponse(k.req, resp, frame); err != nil {
		return err
	}
	if err := k.client.expectClusterID(k.broker, stringOrEmpty(resp.ClusterID)); err != nil {
		return err
	}
	conn.isClusterChecked = true
	return nil
}

// expectClusterID remembers the first id that a broker reports, and refuses any other. Some services that speak Kafka's
// protocol report none, which leaves nothing to compare.
func (c *Client) expectClusterID(n node, id string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	first := &c.firstCluster
	if first.id == "" {
		first.addr, first.id = n.addr, id
	}
	if id == "" || id == first.id {
		return nil
	}
	return &OtherClusterError{ID: id, ExpectedID: first.id, broker: n, dialedAddr: c.mappedAddress(n.addr), firstAddr: first.addr}
}

// findOtherCluster returns the error of the first of these brokers that leads to another cluster, or nil. It lets Connect
// report a wrong listener once, instead of on every partition. Later requests reuse its connections and API versions, and
// report any other error.
func (c *Client) findOtherCluster(ctx context.Context, brokers []node) *OtherClusterError {
	if c.hasCheckedBrokers.Load() {
		return nil
	}
	errs := make([]error, len(brokers))
	var wg task.Group
	for i, n := range brokers {
		wg.Go(func() { _, errs[i] = c.request(ctx, n, metadataWithoutTopics()) })
	}
	wg.Wait()
	other, isFound := errors.AsType[*OtherClusterError](errors.Join(errs...))
	c.hasCheckedBrokers.Store(!isFound)
	return other
}
