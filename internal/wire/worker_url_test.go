package wire

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func workerMetadata(url string) []byte {
	return (&kmsg.ConnectMemberMetadata{Version: 1, URL: url}).AppendTo(nil)
}

func TestWorkerURL(t *testing.T) {
	for advertised, want := range map[string]string{
		"http://10.0.0.7:8083/":               "http://10.0.0.7:8083",
		"https://admin:secret@connect:8443/x": "https://connect:8443",
		"NOTUSED":                             "", // a dedicated MirrorMaker 2
		"file://host/etc":                     "",
	} {
		if got, _ := readWorker(workerMetadata(advertised)); got != want {
			t.Errorf("%s gives %q, want %q", advertised, got, want)
		}
	}
}

func FuzzWorkerURL(f *testing.F) {
	f.Add(workerMetadata("http://[::1]:8083/"))
	f.Add([]byte{0, 1, 0, 9, 'h'})
	f.Fuzz(func(t *testing.T, metadata []byte) {
		if got, _ := readWorker(metadata); got != "" && (!strings.HasPrefix(got, "http") || strings.ContainsAny(got, "@\n")) {
			t.Errorf("got %q", got)
		}
	})
}
