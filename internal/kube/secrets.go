package kube

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// secretLifetime is how long a Secret, or the failure to read it, is cached. After that it is read again, so that a
// long-running command picks up rotated credentials.
const secretLifetime = 10 * time.Second

// Secrets reads Secrets by name and keeps them in memory only. It is safe for concurrent use.
type Secrets struct {
	client Client
	cache  sync.Map // namespace/name → *cachedSecret
}

type cachedSecret struct {
	mu     sync.Mutex
	readAt time.Time
	data   map[string][]byte
	err    error
}

func NewSecrets(c Client) *Secrets { return &Secrets{client: c} }

// Read returns the data of a Secret by key. An empty namespace means that of the client.
func (s *Secrets) Read(ctx context.Context, namespace, name string) (map[string][]byte, error) {
	c := s.client
	if namespace != "" {
		c.Namespace = namespace
	}
	value, _ := s.cache.LoadOrStore(c.Namespace+"/"+name, &cachedSecret{})
	entry := value.(*cachedSecret)
	entry.mu.Lock()
	defer entry.mu.Unlock()
	if time.Since(entry.readAt) > secretLifetime {
		entry.data, entry.err = c.readSecret(ctx, name)
		entry.readAt = time.Now()
	}
	return entry.data, entry.err
}

// Passwords returns those values of the Secrets read so far whose keys mark them as secret. Others, such as user names
// and addresses, are needed to understand a log.
func (s *Secrets) Passwords() (passwords []secret.Text) {
	for _, value := range s.cache.Range {
		entry := value.(*cachedSecret)
		entry.mu.Lock()
		for key, data := range entry.data {
			if secret.IsKey(key) {
				passwords = append(passwords, secret.New(strings.TrimSpace(string(data))))
			}
		}
		entry.mu.Unlock()
	}
	return passwords
}

func (c Client) readSecret(ctx context.Context, name string) (map[string][]byte, error) {
	action := "reading " + c.describe("Secret "+name)
	if err := checkName(action, name); err != nil {
		return nil, err
	}
	text, err := c.output(ctx, action, "get", "secrets", name, "--output=json")
	if err != nil {
		return nil, err
	}
	var object struct{ Data map[string][]byte }
	if json.Unmarshal(text, &object) != nil { // the decoder's error could quote the Secret
		return nil, &Error{Action: action, Message: "kubectl did not print a Secret", Fix: c.connectionAdvice()}
	}
	return object.Data, nil
}
