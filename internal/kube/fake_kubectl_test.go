package kube

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// TestMain lets the test binary act as kubectl. It records each call in the file "calls" of its directory, and answers from the file named
// after its first three arguments: with its text, with an error if that starts with "!", or by forwarding to the address in it.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) != "kubectl" {
		os.Exit(m.Run())
	}
	dir, args := os.Getenv("PATH"), os.Args[1:]
	calls, _ := os.OpenFile(filepath.Join(dir, "calls"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	fmt.Fprintln(calls, strings.Join(args, " "))
	answer, err := os.ReadFile(filepath.Join(dir, answerFile(strings.Join(args[:min(3, len(args))], " "))))
	if err != nil {
		answer = []byte(`!Error from server (NotFound): things "x" not found`)
	}
	if message, fails := strings.CutPrefix(string(answer), "!"); fails {
		fmt.Fprintln(os.Stderr, message)
		os.Exit(1)
	}
	if args[0] != "port-forward" {
		os.Stdout.Write(answer)
		os.Exit(0)
	}
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	fmt.Printf("Forwarding from %s -> 9093\n", listener.Addr())
	for {
		client, _ := listener.Accept()
		broker, err := net.Dial("tcp", string(answer))
		if err != nil { // hang, as with a tunnel whose packets are lost
			continue
		}
		go io.Copy(client, broker)
		go io.Copy(broker, client)
	}
}

func answerFile(args string) string { return strings.ReplaceAll(args, "/", "_") }

type fakeKubectl struct {
	t   *testing.T
	dir string
}

func newFakeKubectl(t *testing.T) fakeKubectl {
	if runtime.GOOS == "windows" {
		t.Skip("needs symbolic links")
	}
	k := fakeKubectl{t, t.TempDir()}
	self, err := os.Executable()
	if err == nil {
		err = os.Symlink(self, filepath.Join(k.dir, "kubectl"))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", k.dir)
	t.Setenv("GORACE", "atexit_sleep_ms=0")
	return k
}

func (k fakeKubectl) answer(args, text string) {
	if err := os.WriteFile(filepath.Join(k.dir, answerFile(args)), []byte(text), 0o600); err != nil {
		k.t.Fatal(err)
	}
}

func (k fakeKubectl) expectCalls(want ...string) {
	k.t.Helper()
	got, _ := os.ReadFile(filepath.Join(k.dir, "calls"))
	if strings.TrimSpace(string(got)) != strings.Join(want, "\n") {
		k.t.Errorf("kubectl was called as\n%swant\n%s", got, strings.Join(want, "\n"))
	}
}
