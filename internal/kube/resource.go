package kube

import (
	"context"
	"errors"
	"os"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// reference matches the argument kmm2/NAME, and the longer forms that kubectl accepts and prints. It allows any API
// group, because vendors other than Strimzi define KafkaMirrorMaker2 in an API group of their own.
var reference = lazy.MustCompile(`^(?i:kmm2|kafkamirrormaker2s?)((?:\.[a-z0-9.-]+)?)/([^/]*)$`)

// IsReference reports whether a command-line argument names a KafkaMirrorMaker2 resource. An existing file takes precedence.
func IsReference(arg string) bool {
	if !reference.MatchString(arg) {
		return false
	}
	_, err := os.Stat(arg)
	return err != nil
}

// Resource is a KafkaMirrorMaker2 resource as the API server returned it.
type Resource struct {
	Reference string `yaml:"-"` // the argument that named it
	YAML      []byte `yaml:"-"`
	Client    Client `yaml:"-"` // for the resource's namespace

	APIVersion string `yaml:"apiVersion"`
	Metadata   struct {
		Name, Namespace string
		Generation      int64
	}
	Status struct {
		ObservedGeneration int64 `yaml:"observedGeneration"`
		Conditions         []struct{ Type, Status, Reason, Message string }
	}
}

// Resource reads the resource that arg names; see IsReference.
func (c Client) Resource(ctx context.Context, arg string) (*Resource, error) {
	m := reference.FindStringSubmatch(arg)
	r, err := c.readResource(ctx, arg, "kafkamirrormaker2s"+m[1], m[2])
	if err != nil {
		return nil, err
	}
	if !strings.HasSuffix(r.APIVersion, "/v1") {
		return r, nil
	}
	// Strimzi 0.49 to 0.51 serve v1 and v1beta2 without converting between them. kubectl prefers v1, but only v1beta2
	// shows all stored fields, and a fix that wrote through v1 would delete the others. So v1 is used only if v1beta2 is
	// not served, and not after any other failure. The first read was needed to learn the API group.
	complete, err := c.readResource(ctx, arg, "kafkamirrormaker2s.v1beta2."+r.APIGroup(), m[2])
	if e, ok := errors.AsType[*Error](err); ok && (e.Reason == NotInstalled || e.Reason == NotFound) {
		return r, nil
	}
	return complete, err
}

func (c Client) readResource(ctx context.Context, arg, kind, name string) (*Resource, error) {
	action := "reading " + c.describe(arg)
	if err := checkName(action, name); err != nil {
		return nil, err
	}
	// A field manager may be the only sign that Argo CD owns the resource.
	text, err := c.output(ctx, action, "get", kind, name, "--output=yaml", "--show-managed-fields")
	switch e, ok := errors.AsType[*Error](err); {
	case ok && e.Reason == NotFound:
		e.Fix = "find its name and namespace (-n) with " + Client{Context: c.Context}.CommandLine("get", "kafkamirrormaker2s", "--all-namespaces")
	case ok && e.Reason == Forbidden:
		e.Fix = "check the name; if it is right, ask somebody who may read the resource for the Roles that mm2doctor acls " + arg + " prints"
	}
	if err != nil {
		return nil, err
	}
	r := &Resource{Reference: arg, YAML: text, Client: c}
	if err := yaml.Unmarshal(text, r); err != nil || r.Metadata.Name != name {
		return nil, &Error{Action: action, Message: "kubectl did not print the resource", Fix: c.connectionAdvice()}
	}
	r.Client.Namespace = r.Metadata.Namespace
	return r, nil
}

func (r *Resource) APIGroup() string {
	group, _, _ := strings.Cut(r.APIVersion, "/")
	return group
}
