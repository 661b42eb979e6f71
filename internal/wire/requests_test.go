package wire

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// TestEveryBuiltRequestHasItsRule reads the source. Callers store a blocked request as an unknown fact and go on, so
// their tests may not notice it.
func TestEveryBuiltRequestHasItsRule(t *testing.T) {
	built := builtRequests(t)
	for key := range kmsg.Key(kmsg.MaxKey + 1) {
		req := key.Request()
		if req == nil {
			continue
		}
		file, isBuilt := built[reflect.TypeOf(req).Elem().Name()]
		_, isListed := requestRules[key]
		if isBuilt && !isListed {
			t.Errorf("%s builds %s, which the guard blocks: add it to requestRules in requests.go", file, key.Name())
		}
		if isListed && !isBuilt {
			t.Errorf("nothing builds %s: remove it from requestRules in requests.go", key.Name())
		}
	}
}

// requestValue matches a constructor, a literal or a variable of a request type, but not a pointer to that type.
var requestValue = regexp.MustCompile(`[^*]kmsg\.(?:NewPtr|New)?(\w+Request)\b`)

// builtRequests maps the name of each request type that this package builds to a file that does so.
func builtRequests(t *testing.T) map[string]string {
	t.Helper()
	fileOf := map[string]string{}
	files, _ := filepath.Glob("*.go")
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range requestValue.FindAllStringSubmatch(string(source), -1) {
			fileOf[match[1]] = file
		}
	}
	return fileOf
}
