// SPDX-License-Identifier: MPL-2.0

// Package terminalsvg draws the output of commands as an animated SVG, which GitHub plays in a
// README. Programs that show no animations draw one screen of it.
package terminalsvg
