package cmd

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func writeSparse(t *testing.T, name, start string, size int64) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("files are not sparse by default")
	}
	if err := os.WriteFile(name, []byte(start), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(name, size); err != nil {
		t.Fatal(err)
	}
}

// tarHeaderOnly returns an archive that ends after announcing a member, so a refusal for size can only come from the header.
func tarHeaderOnly(member string, size int64) string {
	var b bytes.Buffer
	packed := gzip.NewWriter(&b)
	tar.NewWriter(packed).WriteHeader(&tar.Header{Name: member, Size: size})
	packed.Close()
	return b.String()
}

func TestOversizedInputsAreRefused(t *testing.T) {
	snapshot, err := filepath.Abs("../fixtures/recorded/formats/1/snapshot.json")
	if err != nil {
		t.Fatal(err)
	}
	testfiles.ChdirWithFiles(t, map[string]string{"mm2.properties": testfiles.MinimalConfig,
		"snapshot.tgz": tarHeaderOnly("snapshot.json", 3<<30), "other.tgz": tarHeaderOnly("dump", 3<<30)})
	writeSparse(t, "big.properties", testfiles.MinimalConfig, 5<<30)
	writeSparse(t, "big.json", `{"schemaVersion":2,"taken":1,`, 5<<30)
	writeSparse(t, "sorted.json", `{"clusters":[`, 5<<30)
	for line, size := range map[string]limit.Size{
		"check big.properties":                                  limit.Configuration,
		"check big.properties --fix":                            limit.Configuration,
		"check -":                                               limit.Configuration,
		"diagnose big.properties":                               limit.Configuration,
		"diagnose --offline -":                                  limit.Configuration,
		"check mm2.properties --settings big.properties":        limit.Credentials,
		"diagnose big.json":                                     limit.Snapshot,
		"diagnose sorted.json":                                  limit.Snapshot,
		"diagnose snapshot.tgz":                                 limit.Snapshot,
		"diagnose other.tgz":                                    limit.Archive,
		"records checkpoints big.json":                          limit.Snapshot,
		"translate big.json --source-lost":                      limit.Snapshot,
		"translate apply big.json --yes":                        limit.Plan,
		"translate verify big.json":                             limit.Plan,
		"translate SNAPSHOT --source-lost --state big.json":     limit.State,
		"translate SNAPSHOT --source-lost --from-file big.json": limit.Offsets,
		"follow SNAPSHOT --dry-run --once --state-out big.json": limit.State,
		"compare merge big.json":                                limit.Shard,
	} {
		args := strings.Fields(line)
		if args[1] == "SNAPSHOT" {
			args[1] = snapshot
		}
		var out, errs bytes.Buffer
		exitCode := Main(args, &term.Streams{In: testfiles.EndlessReader{}, Out: &out, Err: &errs, Env: func(string) string { return "" }})
		if want := (&limit.Error{Limit: size}).Error(); exitCode != exit.Usage || !strings.Contains(errs.String(), want) || out.Len() > 0 {
			t.Errorf("%s: exit %d, %q; want %q", line, exitCode, errs.String(), want)
		}
	}
}

func TestOversizedConfigurationInADirectoryFailsUntilItIsExcluded(t *testing.T) {
	const entry = `- {rules: MM2D-528, path: "/big.properties", reason: checked elsewhere}`
	testfiles.ChdirWithFiles(t, map[string]string{"settings.yaml": "ignore:\n  " + entry + "\n"})
	writeSparse(t, "big.properties", testfiles.MinimalConfig, 5<<30)
	exitCode, out, _ := run("check", ".", "--fix", "-o", "github")
	if exitCode != exit.Finding || !strings.Contains(out, "larger than 16 MiB") || !strings.Contains(out, entry) {
		t.Errorf("exit %d, %s", exitCode, out)
	}
	if exitCode, out, _ := run("check", ".", "--settings", "settings.yaml"); exitCode != exit.OK {
		t.Errorf("with the entry: exit %d, %s", exitCode, out)
	}
}

func TestCheckNamesAnOversizedDataFile(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"mm2.properties": testfiles.MinimalConfig})
	writeSparse(t, "data.bin", "", 5<<30)
	exitCode, _, errs := run("check", ".", "--fail-on", "never", "-q")
	if want := "skipped: data.bin: larger than 16 MiB, the limit for a configuration\n"; exitCode != exit.OK || errs != want {
		t.Errorf("exit %d, %q; want %q", exitCode, errs, want)
	}
}

func TestTooManyClustersAreRefused(t *testing.T) {
	text := "clusters = a"
	for i := range limit.Clusters {
		text += fmt.Sprint(",c", i)
	}
	testfiles.ChdirWithFiles(t, map[string]string{"mm2.properties": text + "\na.bootstrap.servers = 127.0.0.1:1\n"})
	for want, args := range map[int][]string{exit.Finding: {"check", "mm2.properties"}, exit.Usage: {"diagnose", "--offline", "mm2.properties"}} {
		if exitCode, out, errs := run(args...); exitCode != want || !strings.Contains(out+errs, "lists 251 clusters") {
			t.Errorf("%v: exit %d, %s%s", args, exitCode, out, errs)
		}
	}
}

func TestCheckWarnsOfAVersionNewerThanItsRules(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"mm2.properties": testfiles.MinimalConfig})
	for version, want := range map[string]bool{"5.0.0": true, "4.99.0": true, "4.99": true, "9.9.0-ccs": true,
		"4.3.99": false, "3.9": false, "7.6.1-ccs": false} {
		_, _, errs := run("check", "mm2.properties", "--mm2-version", version)
		if got := strings.Contains(errs, "--mm2-version "+version+": this mm2doctor knows Kafka up to"); got != want {
			t.Errorf("%s: %q", version, errs)
		}
	}
}
