package repair

import (
	"os/exec"
	"strings"
	"testing"
)

func TestShownConfigurationHasNoCredentials(t *testing.T) {
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("jq is not installed")
	}
	jq := exec.CommandContext(t.Context(), "jq", "-cen", withoutCredentialsProgram())
	jq.Stdin = strings.NewReader(`{"ssl.key.password": "x", "sasl.jaas.config": "x", "signing.key": "x",
		"passphrase": "x", "db.pwd": "x", "storepass": "x", "key.converter": "C", "topics": "orders"}`)
	got, err := jq.CombinedOutput()
	if want := `{"key.converter":"C","topics":"orders"}`; err != nil || strings.TrimSpace(string(got)) != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}
