package wire

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

type versionRange struct{ lo, hi int16 }

// supportedVersions holds the version range used for each API key. The minimum has the features that this package needs. The maximum stops
// before incompatible changes: Fetch 13 and OffsetFetch 10 identify topics only by id.
var supportedVersions = map[int16]versionRange{
	1:  {4, 11}, // Fetch
	2:  {1, 9},  // ListOffsets
	3:  {4, 12}, // Metadata: v4 can disable topic auto-creation
	8:  {2, 9},  // OffsetCommit
	9:  {2, 9},  // OffsetFetch: v2 can request all topics
	10: {0, 6},  // FindCoordinator
	15: {0, 6},  // DescribeGroups
	16: {0, 5},  // ListGroups
	17: {1, 1},  // SaslHandshake
	18: {0, 3},  // ApiVersions
	19: {1, 7},  // CreateTopics: v1 adds validateOnly
	23: {2, 4},  // OffsetForLeaderEpoch
	29: {1, 3},  // DescribeAcls: v1 adds the pattern type
	32: {1, 4},  // DescribeConfigs
	42: {0, 2},  // DeleteGroups
	47: {0, 0},  // OffsetDelete
	48: {0, 1},  // DescribeClientQuotas
	60: {0, 1},  // DescribeCluster
	61: {0, 0},  // DescribeProducers
	65: {0, 0},  // DescribeTransactions
	69: {0, 1},  // ConsumerGroupDescribe
	77: {1, 1},  // ShareGroupDescribe
	84: {0, 0},  // ReadShareGroupState
	89: {0, 0},  // StreamsGroupDescribe
	90: {0, 1},  // DescribeShareGroupOffsets
	91: {0, 0},  // AlterShareGroupOffsets
	92: {0, 0},  // DeleteShareGroupOffsets
}

func versionRangeOf(key int16) versionRange { return supportedVersions[key] }

var errUnsupported = fmt.Errorf("the broker supports no usable version of this API: %w", kafka.UnsupportedVersion)

func (c *Client) apiVersions(ctx context.Context, n node) (map[int16][2]int16, error) {
	c.mu.Lock()
	v, turn := c.versions[n.addr], c.versionLocks[n.addr]
	if turn == nil {
		turn = &sync.Mutex{}
		c.versionLocks[n.addr] = turn
	}
	c.mu.Unlock()
	if v != nil {
		return v, nil
	}
	turn.Lock()
	defer turn.Unlock()
	c.mu.Lock()
	v = c.versions[n.addr] // another goroutine may have fetched them meanwhile
	c.mu.Unlock()
	if v != nil {
		return v, nil
	}
	req := kmsg.NewPtrApiVersionsRequest()
	req.Version, req.ClientSoftwareName, req.ClientSoftwareVersion = 3, "mm2doctor", "1"
	resp := kmsg.NewPtrApiVersionsResponse()
	raw, err := c.send(ctx, n, req, nil, nil)
	if err != nil {
		return nil, err // no retry: it could repeat a failed authentication
	}
	// A broker that lacks ApiVersions v3 returns UNSUPPORTED_VERSION in a v0 response (KIP-511).
	asked := *req
	if len(raw) >= 2 && int16(raw[0])<<8|int16(raw[1]) == int16(kafka.UnsupportedVersion) {
		asked.Version = 0
	}
	if err := decodeResponseBody(&asked, resp, raw); err != nil {
		return nil, err
	}
	if resp.ErrorCode == int16(kafka.UnsupportedVersion) {
		req.Version = 0
		resp = kmsg.NewPtrApiVersionsResponse()
		if _, err := c.send(ctx, n, req, resp, nil); err != nil {
			return nil, err
		}
	}
	if resp.ErrorCode != 0 {
		return nil, kafka.ErrorCode(resp.ErrorCode)
	}
	v = make(map[int16][2]int16, len(resp.ApiKeys))
	for _, k := range resp.ApiKeys {
		v[k.ApiKey] = [2]int16{k.MinVersion, k.MaxVersion}
	}
	if len(v) == 0 {
		return nil, errors.New("ApiVersions lists no APIs")
	}
	c.mu.Lock()
	c.versions[n.addr] = v
	c.mu.Unlock()
	return v, nil
}

func (c *Client) negotiateVersion(ctx context.Context, n node, req kmsg.Request, lo, hi int16) error {
	vs, err := c.apiVersions(ctx, n)
	if err != nil {
		return err
	}
	v, ok := pickVersion(vs, req.Key(), lo, min(hi, req.MaxVersion()))
	if !ok {
		return errUnsupported
	}
	req.SetVersion(v)
	return nil
}

func pickVersion(vs map[int16][2]int16, key, lo, hi int16) (int16, bool) {
	r, ok := vs[key]
	v := min(hi, r[1])
	return v, ok && v >= max(lo, r[0])
}

func (c *Client) supportsVersion(ctx context.Context, n node, key, v int16) (bool, error) {
	vs, err := c.apiVersions(ctx, n)
	if err != nil {
		return false, err
	}
	r, ok := vs[key]
	return ok && r[1] >= v, nil
}
