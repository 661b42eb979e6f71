package aws

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"time"
)

// sign adds AWS Signature Version 4 headers to req, covering the host and all existing headers. The query must be canonical.
func sign(req *http.Request, body, service, region string, c Credentials, now time.Time) {
	stamp := now.UTC().Format("20060102T150405Z")
	req.Header.Set("X-Amz-Date", stamp)
	if !c.SessionToken.IsEmpty() {
		req.Header.Set("X-Amz-Security-Token", c.SessionToken.Reveal())
	}
	headers := map[string]string{"host": req.URL.Host}
	names := []string{"host"}
	for k := range req.Header {
		k = strings.ToLower(k)
		headers[k] = strings.TrimSpace(req.Header.Get(k))
		names = append(names, k)
	}
	slices.Sort(names)
	path := cmp.Or(req.URL.EscapedPath(), "/")
	canonical := req.Method + "\n" + path + "\n" + req.URL.RawQuery + "\n"
	for _, k := range names {
		canonical += k + ":" + headers[k] + "\n"
	}
	signed := strings.Join(names, ";")
	canonical += "\n" + signed + "\n" + sha256Hex(body)
	scope := strings.Join([]string{stamp[:8], region, service, "aws4_request"}, "/")
	key := []byte("AWS4" + c.SecretKey.Reveal())
	for _, part := range []string{stamp[:8], region, service, "aws4_request", "AWS4-HMAC-SHA256\n" + stamp + "\n" + scope + "\n" + sha256Hex(canonical)} {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(part))
		key = h.Sum(nil)
	}
	req.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential="+c.AccessKey+"/"+scope+", SignedHeaders="+signed+", Signature="+hex.EncodeToString(key))
}

func sha256Hex(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:])
}
