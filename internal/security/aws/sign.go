package aws

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

const stampLayout = "20060102T150405Z"

// sign adds AWS Signature Version 4 headers to req, covering the host and all existing headers. The query must be canonical.
func sign(req *http.Request, body, service, region string, c Credentials, now time.Time) {
	stamp := now.UTC().Format(stampLayout)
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
	req.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential="+c.AccessKey+"/"+scopeOf(stamp, region, service)+", SignedHeaders="+signed+
		", Signature="+signatureOf(canonical, stamp, region, service, c))
}

// MSKLogin returns the message with which a client of AWS_MSK_IAM logs in to a broker: the fields of a presigned request.
func MSKLogin(host, region string, c Credentials, now time.Time) ([]byte, error) {
	const service = "kafka-cluster"
	stamp := now.UTC().Format(stampLayout)
	query := url.Values{
		"Action":              {service + ":Connect"},
		"X-Amz-Algorithm":     {"AWS4-HMAC-SHA256"},
		"X-Amz-Credential":    {c.AccessKey + "/" + scopeOf(stamp, region, service)},
		"X-Amz-Date":          {stamp},
		"X-Amz-Expires":       {"900"},
		"X-Amz-SignedHeaders": {"host"},
	}
	if !c.SessionToken.IsEmpty() {
		query.Set("X-Amz-Security-Token", c.SessionToken.Reveal())
	}
	canonical := "GET\n/\n" + strings.ReplaceAll(query.Encode(), "+", "%20") + "\nhost:" + host + "\n\nhost\n" + sha256Hex("")
	query.Set("X-Amz-Signature", signatureOf(canonical, stamp, region, service, c))
	fields := map[string]string{"version": "2020_10_22", "host": host, "user-agent": "mm2doctor"}
	for name := range query {
		fields[strings.ToLower(name)] = query.Get(name)
	}
	return json.Marshal(fields)
}

func scopeOf(stamp, region, service string) string {
	return strings.Join([]string{stamp[:8], region, service, "aws4_request"}, "/")
}

func signatureOf(canonicalRequest, stamp, region, service string, c Credentials) string {
	text := "AWS4-HMAC-SHA256\n" + stamp + "\n" + scopeOf(stamp, region, service) + "\n" + sha256Hex(canonicalRequest)
	key := []byte("AWS4" + c.SecretKey.Reveal())
	for _, part := range []string{stamp[:8], region, service, "aws4_request", text} {
		h := hmac.New(sha256.New, key)
		h.Write([]byte(part))
		key = h.Sum(nil)
	}
	return hex.EncodeToString(key)
}

func sha256Hex(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:])
}
