package offsetsfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// maxLine is the longest line accepted in an offsets file: a group id and a topic name take about 32 KiB at most.
const maxLine = 1 << 16

// ReadOverrides parses an offsets file like kafka-consumer-groups.sh --reset-offsets --from-file: each line is "group,topic,partition,offset",
// or "topic,partition,offset" for the given group. The columns and the separator are detected from the header or the first row. Title lines
// and comments are skipped.
func ReadOverrides(r io.Reader, group string) (out []plan.OffsetOverride, err error) {
	text, err := limit.Offsets.ReadAll("", r)
	if err != nil {
		return nil, err
	}
	if max(bytes.Count(text, []byte("\n")), bytes.Count(text, []byte("\r"))) > limit.OffsetLines {
		return nil, fmt.Errorf("more than %d lines, the limit for %s; %s", limit.OffsetLines, limit.Offsets.Input, limit.Offsets.Advice)
	}
	var table *offsetTable
	for n, line := range linesOf(string(text)) {
		if len(line) > maxLine {
			return nil, fmt.Errorf("line %d is longer than %d bytes: this is not an offsets file", n+1, maxLine)
		}
		if IsComment(line) || isFiller(line) {
			continue
		}
		if table == nil {
			table = tableFromHeader(cleanLine(line))
			if mayMixGroups := table != nil && !table.hasGroups() && len(table.extraColumns) > 0; mayMixGroups {
				return nil, fmt.Errorf("line %d: unknown column %.80q; rename it to group if it contains group ids, otherwise remove it", n+1, table.extraColumns[0])
			} else if table != nil {
				continue
			}
			if table, err = tableOfFirstRow(line); err != nil {
				return nil, fmt.Errorf("line %d: %w", n+1, err)
			} else if table == nil {
				continue
			}
		}
		w, err := table.read(line)
		switch {
		case err != nil && isFiller(cleanLine(line)) && !looksLikeRow(line):
			continue
		case err != nil:
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		case !table.hasGroups() && group == "":
			return nil, fmt.Errorf("line %d: topic,partition,offset without a group: specify a single group with --group", n+1)
		case !table.hasGroups():
			w.Group = group
		}
		w.Line = n + 1
		out = append(out, w)
	}
	if len(out) == 0 {
		return nil, errors.New("the file contains no rows: expected one group,topic,partition,offset per line")
	}
	return out, nil
}

// tableOfFirstRow detects the columns of an offsets file from its first data line. It returns nil, nil for a title line.
func tableOfFirstRow(line string) (*offsetTable, error) {
	if table, err := tableFromRow(line); err == nil {
		return table, nil
	}
	table, err := tableFromRow(cleanLine(line))
	_, asPosition := ParseGrouplessOffset(cleanLine(line))
	switch {
	case err == nil:
		return table, nil
	case asPosition == nil, strings.HasPrefix(cleanLine(line), "{"):
		return nil, errors.New("these are source offsets: omit --group to see their translations, or pass them with --position to set them for the group")
	case looksLikeRow(cleanLine(line)):
		return nil, err
	}
	return nil, checkTitle(cleanLine(line))
}
