// SPDX-License-Identifier: MPL-2.0

package terminalsvg

import (
	_ "embed"
	"fmt"
	"html"
	"math"
	"strings"
	"time"
	"unicode/utf8"
)

// Screen is a part of the animation. If the text has more lines than the window, it scrolls.
type Screen struct {
	// Title is shown above the text.
	Title string
	// Text may contain the control sequences of colors and styles.
	Text string
	// Still is set for the screen that programs without animations draw.
	Still bool
}

// Sizes in pixels. Most monospaced fonts are 0.6 times as wide as high.
const (
	rows       = 24
	fontSize   = 14
	charWidth  = 8.4
	lineHeight = 19
	margin     = 16
	titleBar   = 38
)

// Reading times. A screen is shown for the first one, and for the second one for each line.
const (
	timePerScreen = 2 * time.Second
	timePerLine   = 80 * time.Millisecond
)

// theme has the colors of a dark terminal, which are readable on light and dark pages. Titles (.t) do
// not scroll.
//
//go:embed theme.css
var theme string

// Draw returns the animation. label describes it for people who cannot see it.
func Draw(label string, screens []Screen) string {
	var total time.Duration
	columns := 0
	texts := make([][][]span, len(screens))
	for i, screen := range screens {
		texts[i] = lines(screen.Text)
		total += readingTime(texts[i])
		for _, line := range texts[i] {
			columns = max(columns, length(line))
		}
	}
	width, height := int(math.Ceil(float64(columns)*charWidth))+2*margin, titleBar+rows*lineHeight+margin

	var css, body strings.Builder
	begin := time.Duration(0)
	for i, screen := range screens {
		end := begin + readingTime(texts[i])
		fmt.Fprintf(&css, ".s%d{animation:s%[1]d %.1fs linear infinite}\n@keyframes s%[1]d{%[3]s}\n", i, total.Seconds(), keyframes(begin, end, total, len(texts[i])))
		drawScreen(&body, i, screen, texts[i], width)
		begin = end
	}
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%[1]d" height="%[2]d" role="img" aria-label="%[3]s" xml:space="preserve">
<style>
%[4]s%[5]s</style>
<rect x="0.5" y="0.5" width="%[6]d" height="%[7]d" rx="8" fill="#0d1117" stroke="#6e7681"/>
<path d="M1 %[8]d.5H%[6]d" stroke="#30363d"/>
%[9]s</svg>
`, width, height, html.EscapeString(label), theme, css.String(), width-1, height-1, titleBar-8, body.String())
}

func readingTime(text [][]span) time.Duration {
	return timePerScreen + time.Duration(len(text))*timePerLine
}

// length returns the number of characters in a line.
func length(line []span) int {
	sum := 0
	for _, s := range line {
		sum += utf8.RuneCountInString(s.text)
	}
	return sum
}

// keyframes returns the CSS that shows a screen from begin to end of an animation. A text with more
// lines than the window rests for a quarter of the time, scrolls to its last line and rests there.
func keyframes(begin, end, total time.Duration, lines int) string {
	var css strings.Builder
	frame := func(at time.Duration, visibility string, scroll int) {
		fmt.Fprintf(&css, "%.3f%%{visibility:%s;transform:translateY(%dpx)}", 100*at.Seconds()/total.Seconds(), visibility, -scroll)
	}
	quarter, bottom := (end-begin)/4, max(lines-rows, 0)*lineHeight
	frame(0, "hidden", 0)
	// Two frames at almost the same time switch the screen on or off at once.
	frame(begin, "hidden", 0)
	frame(begin+time.Millisecond, "visible", 0)
	frame(begin+quarter, "visible", 0)
	frame(end-quarter, "visible", bottom)
	frame(end-time.Millisecond, "visible", bottom)
	frame(end, "hidden", bottom)
	frame(total, "hidden", bottom)
	return css.String()
}

// drawScreen draws the title and the text of a screen. The inner svg element clips lines that are
// scrolled out of the window.
func drawScreen(body *strings.Builder, number int, screen Screen, text [][]span, width int) {
	class := "s"
	if screen.Still {
		class = "s still"
	}
	fmt.Fprintf(body, "<g class=\"%s s%d t\"><text x=\"%d\" y=\"20\" class=\"b c4\">%s</text></g>\n", class, number, margin, html.EscapeString(screen.Title))
	fmt.Fprintf(body, "<svg y=\"%d\" width=\"%d\" height=\"%d\"><g class=\"%s s%d\">\n", titleBar, width, rows*lineHeight, class, number)
	for i, line := range text {
		if length(line) == 0 {
			continue
		}
		// The length aligns columns with any font.
		fmt.Fprintf(body, "<text x=\"%d\" y=\"%d\" textLength=\"%.1f\">", margin, i*lineHeight+fontSize, float64(length(line))*charWidth)
		for _, s := range line {
			if class := s.style.class(); class != "" {
				fmt.Fprintf(body, "<tspan class=\"%s\">%s</tspan>", class, html.EscapeString(s.text))
			} else {
				body.WriteString(html.EscapeString(s.text))
			}
		}
		body.WriteString("</text>\n")
	}
	body.WriteString("</g></svg>\n")
}
