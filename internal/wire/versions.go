package wire

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

type versionRange struct{ lo, hi int16 }

func versionRangeOf(key int16) versionRange { return requestRules[kmsg.Key(key)].versions }

var errUnsupported = fmt.Errorf("the broker supports no usable version of this API: %w", kafka.UnsupportedVersion)

func (c *Client) apiVersions(ctx context.Context, n node) (map[int16][2]int16, error) {
	c.mu.Lock()
	v, turn := c.versions[n.addr], c.versionLocks[n.addr]
	if turn == nil {
		turn = make(chan struct{}, 1)
		c.versionLocks[n.addr] = turn
	}
	c.mu.Unlock()
	if v != nil {
		return v, nil
	}
	turn <- struct{}{} // not a mutex: waiting for one stops the virtual time of tests, and the request could never time out
	defer func() { <-turn }()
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
