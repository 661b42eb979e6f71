package cmd

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
)

func TestShellLineReplacesPasswords(t *testing.T) {
	const variable = `"${CONNECT_PASSWORD:?}"`
	for arg, want := range map[string]string{
		"http://admin:hunter2@c:8083":               "http://admin:" + variable + "@c:8083",
		"HTTPS://me@corp:a@b:c%2F@[::1]:8443/path":  "HTTPS://me@corp:" + variable + "'@[::1]:8443/path'",
		"--connect-url=http://admin:hunter2@c:8083": "--connect-url=http://admin:" + variable + "@c:8083",
		"http://admin@c:8083":                       "http://admin@c:8083",
		"http://c:8083":                             "http://c:8083",
	} {
		if got := cmdline.ShellLine([]string{arg}); got != want {
			t.Errorf("%s: got %s, want %s", arg, got, want)
		}
	}
}
