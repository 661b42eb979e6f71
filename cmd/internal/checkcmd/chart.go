package checkcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const chartFile = "Chart.yaml"

// joinCharts puts one file in place of the templates and values of each Helm chart. Each of them has only a part of the
// configuration, and would be reported for what the others supply.
func joinCharts(root string, files []loader.File) (joined []loader.File) {
	var charts []string
	for _, f := range files {
		switch chart := chartOf(root, f.Name); {
		case chart == "", hasNoFlow(f):
			joined = append(joined, f)
		case !slices.Contains(charts, chart):
			charts, joined = append(charts, chart), append(joined, loader.Unrendered(chart))
		}
	}
	return joined
}

// hasNoFlow reports whether a file is a worker's, or only mentions MirrorMaker 2, as the chart of an operator does.
func hasNoFlow(f loader.File) bool {
	return f.Extract == nil && (loader.IsConnectWorkerConfig(f.Bytes) || lint.IsParsableNonMM2File(f.Bytes))
}

// chartOf returns the Chart.yaml of the outermost chart under root that has the file among its templates or values, or "".
func chartOf(root, file string) (chart string) {
	for child := filepath.Clean(file); child != filepath.Clean(root) && child != filepath.Dir(child); child = filepath.Dir(child) {
		name, candidate := filepath.Base(child), filepath.Join(filepath.Dir(child), chartFile)
		isInput := name == "templates" || strings.HasPrefix(name, "values") || name == "charts" && chart != ""
		if _, err := os.Stat(candidate); isInput && err == nil {
			chart = candidate
		}
	}
	return chart
}
