package scripts

import (
	"bytes"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
)

// onTerminal runs a command on a pseudo-terminal and types text at the first prompt ("^C" interrupts). It returns all output,
// without carriage returns.
func onTerminal(c *exec.Cmd, text string) (string, error) {
	m, err := program.StartOnTerminal(c)
	if err != nil {
		return "", err
	}
	defer m.Close()
	var mu sync.Mutex
	var b bytes.Buffer
	done := make(chan struct{})
	go func() {
		defer close(done)
		buf := make([]byte, 4096)
		asked := false
		for {
			k, err := m.Read(buf)
			mu.Lock()
			b.Write(buf[:k])
			if !asked && (strings.Contains(b.String(), " to write: ") || strings.Contains(b.String(), "Type the release")) {
				asked = true
				if text == "^C" {
					m.WriteString("\x03")
				} else {
					m.WriteString(text + "\n")
				}
			}
			mu.Unlock()
			if err != nil { // the last process using the terminal has exited
				return
			}
		}
	}()
	timer := time.AfterFunc(pace.Patience, func() { c.Process.Kill() })
	defer timer.Stop()
	_ = c.Wait()
	<-done
	return strings.ReplaceAll(b.String(), "\r", ""), nil
}
