package kube

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

var site = Client{Context: "dr", Namespace: "kafka"}

const scope = " --context=dr --namespace=kafka"

func TestIsReference(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.Mkdir("kmm2", 0o700), os.WriteFile("kmm2/file.yaml", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	for arg, want := range map[string]bool{
		"kmm2/to-b": true, "KafkaMirrorMaker2/to-b": true, "kafkamirrormaker2.kafka.strimzi.io/to-b": true,
		"kmm2/file.yaml": false, "./kmm2/to-b": false, "kmm2/dir/to-b": false, "kafka/to-b": false, "kmm2": false,
	} {
		if got := IsReference(arg); got != want {
			t.Errorf("%s: %v, want %v", arg, got, want)
		}
	}
}

// The messages are those of kubectl 1.34.
func TestErrors(t *testing.T) {
	k := newFakeKubectl(t)
	for _, c := range []struct {
		printed string
		reason  Reason
		want    string
	}{
		{`Error from server (Forbidden): secrets "s" is forbidden: User "oncall" cannot get resource "secrets" in API group "" in the namespace "kafka"`,
			Forbidden, "oncall lacks the permission to get secrets in namespace kafka; ask for this permission; mm2doctor acls, with the same arguments, prints the Roles"},
		{`Error from server (NotFound): secrets "s" not found`, NotFound, "it does not exist; check the name, the namespace and the context"},
		{`Error from server (NotFound): namespaces "kafka" not found`, NotFound, "its namespace does not exist; check the name, the namespace and the context"},
		{"Unable to connect to the server: getting credentials: exec: executable plug not found\n\nTo learn more:\n  https://kubernetes.io", Failed,
			"Unable to connect to the server: getting credentials: exec: executable plug not found; check that this works, and log in if it asks " +
				"you to: kubectl get kafkamirrormaker2s" + scope},
		{"E1226 memcache.go:265] couldn't get current server API group list\nerror: You must be logged in to the server (Unauthorized)", Failed,
			"You must be logged in to the server (Unauthorized); check that this works, and log in if it asks you to: kubectl get kafkamirrormaker2s" + scope},
	} {
		k.answer("get secrets s", "!"+c.printed)
		_, err := site.readSecret(t.Context(), "s")
		if want := "reading Secret s (namespace kafka, context dr): " + c.want; err == nil || err.Error() != want || reasonOf(err) != c.reason {
			t.Errorf("got %v (reason %d)\nwant %s (reason %d)", err, reasonOf(err), want, c.reason)
		}
	}
	t.Setenv("PATH", t.TempDir())
	if _, err := site.readSecret(t.Context(), "s"); err == nil || !strings.Contains(err.Error(), "kubectl is not on the PATH; install it") {
		t.Errorf("without kubectl: %v", err)
	}
}

func TestNamesNeverBecomeFlags(t *testing.T) {
	k := newFakeKubectl(t)
	for _, name := range []string{"--kubeconfig=other", "", "a b", "a,b"} {
		_, secretErr := site.readSecret(t.Context(), name)
		_, resourceErr := site.Resource(t.Context(), "kmm2/"+name)
		for _, err := range []error{secretErr, resourceErr} {
			if err == nil || !strings.Contains(err.Error(), "is not the name of a Kubernetes object") {
				t.Errorf("%q: %v", name, err)
			}
		}
	}
	k.expectCalls()
}

func TestResourceWrittenForV1beta2(t *testing.T) {
	k := newFakeKubectl(t)
	const metadata = "\nmetadata: {name: to-b, namespace: kafka}\n"
	k.answer("config current-context", "dr\n")
	k.answer("get kafkamirrormaker2s to-b", "apiVersion: kafka.strimzi.io/v1"+metadata+"spec: {mirrors: []}")
	k.answer("get kafkamirrormaker2s.v1beta2.kafka.strimzi.io to-b", "apiVersion: kafka.strimzi.io/v1beta2"+metadata+"spec: {clusters: []}")
	r, err := Client{}.WithCurrentContext(t.Context()).Resource(t.Context(), "kmm2/to-b")
	if err != nil || r.APIVersion != "kafka.strimzi.io/v1beta2" || r.Client != site {
		t.Fatalf("%+v, %v", r, err)
	}
	k.expectCalls("config current-context", "get kafkamirrormaker2s to-b --output=yaml --show-managed-fields --context=dr",
		"get kafkamirrormaker2s.v1beta2.kafka.strimzi.io to-b --output=yaml --show-managed-fields --context=dr")
}

func TestV1IsUsedOnlyIfV1beta2IsNotServed(t *testing.T) {
	k := newFakeKubectl(t)
	const rest = "\nmetadata: {name: to-b, namespace: kafka}\nspec: {target: {alias: b}}"
	k.answer("get kafkamirrormaker2s to-b", "apiVersion: kafka.strimzi.io/v1"+rest)
	for _, c := range []struct{ answer, want string }{
		{"apiVersion: kafka.strimzi.io/v1beta2" + rest, "kafka.strimzi.io/v1beta2"},
		{`!error: the server doesn't have a resource type "kafkamirrormaker2s"`, "kafka.strimzi.io/v1"},
		{"!Error from server (NotFound): the server could not find the requested resource", "kafka.strimzi.io/v1"},
		{"!Unable to connect to the server: EOF", "an error"},
	} {
		k.answer("get kafkamirrormaker2s.v1beta2.kafka.strimzi.io to-b", c.answer)
		got := "an error"
		if r, err := site.Resource(t.Context(), "kmm2/to-b"); err == nil {
			got = r.APIVersion
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.answer, got, c.want)
		}
	}
}

func TestSecretIsReadOnce(t *testing.T) {
	k := newFakeKubectl(t)
	k.answer("get secrets login", `{"data": {"password": "c2VjcmV0"}}`)
	secrets := NewSecrets(site)
	for _, namespace := range []string{"", "kafka"} {
		if data, err := secrets.Read(t.Context(), namespace, "login"); err != nil || string(data["password"]) != "secret" {
			t.Errorf("%q, %v", data, err)
		}
	}
	k.expectCalls("get secrets login --output=json" + scope)
}

func TestStateOfPod(t *testing.T) {
	const oomKilled = `"restartCount": 4, "lastState": {"terminated": {"reason": "OOMKilled"}}`
	const restarts = ", and its previous run ended with OOMKilled (restarts: 4)"
	for _, c := range []struct{ status, problem, logs string }{
		{`"ready": true, ` + oomKilled, "", "[pod/p]"},
		{`"ready": false`, "", "[pod/p]"},
		{oomKilled, "the container is not ready" + restarts, "[pod/p (previous run) pod/p]"},
		{`"state": {"waiting": {"reason": "CrashLoopBackOff"}}, ` + oomKilled, "the container is waiting (CrashLoopBackOff)" + restarts,
			"[pod/p (previous run)]"},
		{`"state": {"waiting": {"reason": "ImagePullBackOff"}}`, "the container is waiting (ImagePullBackOff)", "[]"},
	} {
		var o podObject
		if err := json.Unmarshal([]byte(`{"metadata": {"name": "p"}, "spec": {"containers": [{"name": "istio-proxy"}, {"name": "mm2"}]},
			"status": {"phase": "Running", "containerStatuses": [{"name": "istio-proxy"}, {"name": "mm2", `+c.status+`}]}}`), &o); err != nil {
			t.Fatal(err)
		}
		if p := o.stateOf("mm2"); p.Container != "mm2" || p.Problem != c.problem || fmt.Sprint(p.Logs()) != c.logs {
			t.Errorf("%s: %+v with the logs %v", c.status, p, p.Logs())
		}
	}
}

func TestOutputAboveTheLimit(t *testing.T) {
	newFakeKubectl(t).answer("get secrets s", strings.Repeat("x", 17<<20))
	_, err := site.readSecret(t.Context(), "s")
	const want = "the output of kubectl is larger than 16 MiB, the limit; check why this prints so much: kubectl get"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestPasswordsOmitUserNames(t *testing.T) {
	newFakeKubectl(t).answer("get secrets login", `{"data": {"my-password": "c2VjcmV0Cg==", "username": "bW0y"}}`)
	secrets := NewSecrets(site)
	_, err := secrets.Read(t.Context(), "", "login")
	if got := secrets.Passwords(); err != nil || len(got) != 1 || got[0].Reveal() != "secret" {
		t.Errorf("%d passwords, %v", len(got), err)
	}
}
