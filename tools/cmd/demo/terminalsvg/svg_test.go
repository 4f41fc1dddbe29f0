// SPDX-License-Identifier: MPL-2.0

package terminalsvg

import (
	"encoding/xml"
	"errors"
	"io"
	"reflect"
	"strings"
	"testing"
)

func TestLinesKeepStyles(t *testing.T) {
	bold, red := style{bold: true, color: -1}, style{color: 1, underline: true}
	want := [][]span{
		{{"a ", noStyle}, {"b", bold}},
		{{"c", bold}, {"d", noStyle}},
		nil,
		{{"e", red}},
	}
	if got := lines("a \x1b[1mb\nc\x1b[0md\n\n\x1b[4;91me\x1b[m"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestKeyframesScrollLongText(t *testing.T) {
	for lines, scrolls := range map[int]bool{rows: false, rows + 1: true} {
		if css := keyframes(timePerScreen, 2*timePerScreen, 4*timePerScreen, lines); strings.Contains(css, "translateY(-19px)") != scrolls {
			t.Errorf("%d lines: got %s", lines, css)
		}
	}
}

func TestDrawWritesXML(t *testing.T) {
	svg := Draw(`"a" & b`, []Screen{{Title: "1 < 2", Text: "\x1b[31m<a>\x1b[0m & b", Still: true}, {Title: "3", Text: "4"}})
	decoder := xml.NewDecoder(strings.NewReader(svg))
	for {
		if _, err := decoder.Token(); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			t.Fatalf("%v in %s", err, svg)
		}
	}
}
