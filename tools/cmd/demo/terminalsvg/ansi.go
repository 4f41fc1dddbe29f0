// SPDX-License-Identifier: MPL-2.0

package terminalsvg

import (
	"regexp"
	"strconv"
	"strings"
)

// escape matches the control sequences that set colors and styles, the only ones that this package
// supports.
var escape = regexp.MustCompile(`\x1b\[([0-9;]*)m`)

// Plain removes colors and styles from a text.
func Plain(text string) string { return escape.ReplaceAllString(text, "") }

// style is the look of a part of a line.
type style struct {
	bold, underline bool
	// color is a number from 0 (black) to 7 (white), or -1 for the default color.
	color int
}

var noStyle = style{color: -1}

// class returns the CSS classes of the style.
func (s style) class() string {
	var classes []string
	if s.color >= 0 {
		classes = append(classes, "c"+strconv.Itoa(s.color))
	}
	if s.bold {
		classes = append(classes, "b")
	}
	if s.underline {
		classes = append(classes, "u")
	}
	return strings.Join(classes, " ")
}

// apply returns the style after a control sequence with these codes.
func (s style) apply(codes string) style {
	for code := range strings.SplitSeq(codes, ";") {
		number, _ := strconv.Atoi(code) // an empty code is 0
		switch {
		case number == 0:
			s = noStyle
		case number == 1:
			s.bold = true
		case number == 4:
			s.underline = true
		case number >= 30 && number <= 37:
			s.color = number - 30
		case number >= 90 && number <= 97:
			s.color = number - 90
		}
	}
	return s
}

// span is a part of a line with one style.
type span struct {
	text  string
	style style
}

// lines splits a text into lines of spans. A style lasts until it is changed, also on later lines.
func lines(text string) [][]span {
	var all [][]span
	current := noStyle
	for line := range strings.SplitSeq(text, "\n") {
		var spans []span
		add := func(text string) {
			if text != "" {
				spans = append(spans, span{text, current})
			}
		}
		begin := 0
		for _, at := range escape.FindAllStringSubmatchIndex(line, -1) {
			add(line[begin:at[0]])
			current = current.apply(line[at[2]:at[3]])
			begin = at[1]
		}
		add(line[begin:])
		all = append(all, spans)
	}
	return all
}
