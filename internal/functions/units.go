// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"fmt"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

var toMilliseconds = pureFunction{
	name: "milliseconds",
	definition: function.Definition{
		Summary: "Converts a duration such as 7d to milliseconds",
		MarkdownDescription: "Returns a duration in milliseconds, for configs such as `retention.ms`. " +
			"The function does not round: a fraction of a millisecond is an error.",
		Parameters: []function.Parameter{function.StringParameter{
			Name: "duration",
			MarkdownDescription: "Number with one of the units `ms`, `s`, `m` (minutes), `h`, `d` (24 hours) and `w` (7 days), " +
				"such as `7d` or `1.5h`. Several parts are added, with the largest unit first: `1h30m`.",
		}},
		Return: function.Int64Return{},
	},
	run: durations.run,
}

var toBytes = pureFunction{
	name: "bytes",
	definition: function.Definition{
		Summary: "Converts a size such as 1GiB to bytes",
		MarkdownDescription: "Returns a size in bytes, for configs such as `retention.bytes`, for quotas and for throttles. " +
			"The function does not round: a fraction of a byte is an error.",
		Parameters: []function.Parameter{function.StringParameter{
			Name: "size",
			MarkdownDescription: "Number with a unit, such as `512B` or `1.5GiB`. `KiB`, `MiB`, `GiB`, `TiB` and `PiB` are powers " +
				"of 1024. `kB` (or `KB`), `MB`, `GB`, `TB` and `PB` are powers of 1000.",
		}},
		Return: function.Int64Return{},
	},
	run: byteSizes.run,
}

// quantity is a kind of number with a unit. The case of a unit matters: "1M" could mean a month, and "1Mb" bits.
// The parsers of time and go-humanize are not used, because they round.
type quantity struct {
	name, base, example string
	units               []unit
}

type unit struct {
	name   string
	factor int64
}

var (
	durations = quantity{name: "duration", base: "milliseconds", example: "7d", units: []unit{
		{"ms", 1}, {"s", 1000}, {"m", 60_000}, {"h", 3_600_000}, {"d", 86_400_000}, {"w", 604_800_000},
	}}
	byteSizes = quantity{name: "size", base: "bytes", example: "1GiB", units: []unit{
		{"B", 1}, {"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40}, {"PiB", 1 << 50},
		{"kB", 1e3}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"PB", 1e15},
	}}
)

func (q quantity) run(arguments []attr.Value) (attr.Value, *function.FuncError) {
	text, _ := arguments[0].(types.String)

	n, err := q.parse(text.ValueString())
	if err != nil {
		return nil, function.NewArgumentFuncError(0, err.Error())
	}
	return types.Int64Value(n), nil
}

// parse returns the value of a text in the base unit.
func (q quantity) parse(text string) (int64, error) {
	total, ok := q.sum(text)

	switch {
	case strings.HasPrefix(strings.TrimSpace(text), "-"):
		return 0, fmt.Errorf("the %s %q is negative. For no limit, write -1 without this function", q.name, text)
	case !ok:
		return 0, fmt.Errorf("%q is not a %s. Write a number and a unit, such as %q. The units are %s",
			text, q.name, q.example, q.unitNames())
	case !total.IsInt():
		return 0, fmt.Errorf("%q is not a whole number of %s. Write a whole number of a smaller unit", text, q.base)
	case !total.Num().IsInt64():
		return 0, fmt.Errorf("%q is too large: Kafka accepts at most %d %s. Write a smaller %s",
			text, int64(math.MaxInt64), q.base, q.name)
	}
	return total.Num().Int64(), nil
}

var numberWithUnit = regexp.MustCompile(`^\s*(\d+(?:\.\d+)?)\s*([A-Za-z]+)\s*`)

// sum adds the parts of a text. It returns false unless each has a number, and a smaller unit than the one before.
func (q quantity) sum(text string) (*big.Rat, bool) {
	total, previous := new(big.Rat), int64(math.MaxInt64)

	for {
		part := numberWithUnit.FindStringSubmatch(text)
		if part == nil {
			return nil, false
		}

		number, isNumber := new(big.Rat).SetString(part[1])
		i := slices.IndexFunc(q.units, func(u unit) bool { return u.name == part[2] && u.factor < previous })
		if !isNumber || i < 0 {
			return nil, false
		}

		previous = q.units[i].factor
		total.Add(total, number.Mul(number, big.NewRat(previous, 1)))
		if text = text[len(part[0]):]; text == "" {
			return total, true
		}
	}
}

func (q quantity) unitNames() string {
	names := make([]string, 0, len(q.units))
	for _, u := range q.units {
		names = append(names, u.name)
	}
	return strings.Join(names, ", ")
}
