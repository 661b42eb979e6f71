package lint

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// adviceTally counts what happens to users who follow all advice, also that of info findings.
type adviceTally struct {
	byRounds               [3]int
	typed, withheld, prose int
}

// applicableChanges returns nil if the user has to choose something.
func applicableChanges(d draft) []change {
	if slices.ContainsFunc(d.advisedChanges(), change.hasStandIn) {
		return nil
	}
	return d.advisedChanges()
}

func (tally *adviceTally) count(drafts []draft) {
	for _, d := range drafts {
		switch {
		case len(applicableChanges(d)) > 0:
			tally.typed++
		case len(d.fixes) > 0 && d.fixes[0].isWithheld:
			tally.withheld++
		default:
			tally.prose++
		}
	}
}

func (tally *adviceTally) follow(t *testing.T, name string, files []loader.File) {
	c := parseFiles(files, Options{})
	var errorsBefore map[finding.Slug]int
	for round := 0; ; round++ {
		r := c.runRules()
		errors := map[finding.Slug]int{}
		for _, d := range r.drafts {
			if d.severity != finding.Error {
				continue
			}
			if errors[d.slug]++; round > 0 && errors[d.slug] > errorsBefore[d.slug] {
				t.Errorf("%s: round %d brings the error %s: %s", name, round, d.slug, d.fullCause())
			}
		}
		r.reviewAdvice()
		if round == 0 {
			tally.count(r.drafts)
		}
		var changes []change
		for _, d := range r.drafts {
			changes = append(changes, applicableChanges(d)...)
		}
		if len(changes) == 0 {
			tally.byRounds[round]++
			return
		}
		if round == 2 {
			t.Errorf("%s: advice remains after two rounds: %s %s", name, changes[0].step().Text, changes[0].key)
			return
		}
		c, errorsBefore = c.after(changes, mm2.Version{}), errors
	}
}

// isStoredOutput recognises snapshots and plans, which are many and slow to parse.
func isStoredOutput(b []byte) bool {
	return len(b) > 1<<15 && confdoc.StartsAsJSON(b) && !strings.Contains(string(b), `"connector.class":`)
}

// configurationsBelow returns the configuration files of each directory.
func configurationsBelow(t *testing.T, root string) map[string][]loader.File {
	byDirectory := map[string][]loader.File{}
	extensions := []string{".properties", ".json", ".yaml", ".yml", ".tf", ".j2", ".tpl", ".sh", ".conf"}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !slices.Contains(extensions, filepath.Ext(path)) {
			return err
		}
		b, err := os.ReadFile(path)
		if err != nil || isStoredOutput(b) {
			return err
		}
		file := loader.File{Name: path, Bytes: b}
		text := textfile.Decode(b)
		if !loader.MentionsMM2Config(text) && !loader.IsConnectWorkerConfig(text) {
			return nil
		}
		if all, _ := parseFiles([]loader.File{file}, Options{}).load(); len(all.setups)+len(all.workerFiles) > 0 {
			byDirectory[filepath.Dir(path)] = append(byDirectory[filepath.Dir(path)], file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return byDirectory
}

// MM2DOCTOR_TEST_CONFIGS lists further directories, as PATH does.
func TestFollowingAdviceEndsWithinTwoRounds(t *testing.T) {
	const maxFilesOfDeployment = 5
	for _, root := range append(filepath.SplitList(os.Getenv("MM2DOCTOR_TEST_CONFIGS")), "../../fixtures") {
		var tally adviceTally
		for directory, files := range configurationsBelow(t, root) {
			for _, file := range files {
				tally.follow(t, file.Name, []loader.File{file})
			}
			if len(files) > 1 && len(files) <= maxFilesOfDeployment {
				tally.follow(t, directory, files)
			}
		}
		t.Logf("%s: %+v", root, tally)
		if tally.typed == 0 {
			t.Errorf("%s: no advice was followed", root)
		}
	}
}
