// SPDX-License-Identifier: MPL-2.0

package functions

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const optionsDescription = "The third argument is optional, and so is each of its attributes. `null` selects the default.\n\n" +
	"- `keep`: Names or patterns of topics, such as `audit.*`. They count as load but do not change, even on brokers " +
	"that are not listed.\n" +
	"- `max_bytes`: Most bytes to copy. Apply again until the plan is empty. Replicas that cannot stay move first. " +
	"A partition larger than `max_bytes` never moves, even from a broker that is not listed. Default: no limit.\n" +
	"- `tolerance`: Fraction from 0 to 1 by which a broker may differ from the average. Default: `0.1`.\n" +
	"- `cordoned`: IDs of brokers that keep their replicas and get no new ones. The others are balanced among " +
	"themselves. A cordoned broker that is not in `brokers` is emptied."

// rebalanceOptions is the third argument of rebalance_cluster.
type rebalanceOptions struct {
	placement.Options
	keep configset.Globs
}

// optionsOf reads the variadic arguments of rebalance_cluster. Their type is dynamic, because an object
// type would require all attributes and drop misspelled ones.
func optionsOf(variadic attr.Value) (rebalanceOptions, error) {
	options := rebalanceOptions{Options: placement.DefaultOptions()}
	arguments, _ := itemsOf(variadic)
	if len(arguments) > 1 {
		return options, fmt.Errorf("there are %d arguments after brokers; put all options into one object", len(arguments))
	}
	if len(arguments) == 0 || underlying(arguments[0]).IsNull() {
		return options, nil
	}

	var attributes map[string]attr.Value
	switch value := underlying(arguments[0]).(type) {
	case types.Object:
		attributes = value.Attributes()
	case types.Map:
		attributes = value.Elements()
	default:
		return options, fmt.Errorf("options is %s, and has to be an object, as in { tolerance = 0.05 }", value)
	}

	setters := map[string]func(attr.Value) error{
		"keep":      options.setKeep,
		"max_bytes": options.setMaxBytes,
		"tolerance": options.setTolerance,
		"cordoned":  options.setCordoned,
	}
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		set, ok := setters[name]
		if !ok {
			return options, fmt.Errorf("%q is not an option; use keep, max_bytes, tolerance or cordoned", name)
		}
		if value := underlying(attributes[name]); !value.IsNull() {
			if err := set(value); err != nil {
				return options, err
			}
		}
	}
	return options, nil
}

func (o *rebalanceOptions) setKeep(value attr.Value) error {
	items, ok := itemsOf(value)
	if !ok {
		return fmt.Errorf(`keep is %s, and has to be a list of topic names or patterns, as in ["audit.*"]`, value)
	}

	for _, item := range items {
		pattern, _ := item.(types.String)
		if strings.TrimSpace(pattern.ValueString()) == "" {
			return fmt.Errorf(`keep lists %s; list topic names or patterns, as in ["audit.*"]`, item)
		}
		if err := configset.CheckGlob(pattern.ValueString()); err != nil {
			return fmt.Errorf("keep: %w", err)
		}
		o.keep = append(o.keep, pattern.ValueString())
	}
	return nil
}

func (o *rebalanceOptions) setMaxBytes(value attr.Value) error {
	number := numberOf(value).ValueBigFloat()
	if number == nil || number.Sign() < 0 || !number.IsInt() {
		return fmt.Errorf("max_bytes is %s, and has to be a whole number of bytes from 0 up", value)
	}

	o.MaxBytes, _ = number.Int64() // the largest possible one if it is larger
	return nil
}

func (o *rebalanceOptions) setTolerance(value attr.Value) error {
	number := numberOf(value).ValueBigFloat()
	if number == nil || number.Sign() < 0 || number.Cmp(big.NewFloat(1)) > 0 {
		return fmt.Errorf("tolerance is %s, and has to be a number from 0 to 1, such as 0.05 for 5 %%", value)
	}

	o.Tolerance, _ = number.Float64()
	return nil
}

func (o *rebalanceOptions) setCordoned(value attr.Value) error {
	items, ok := itemsOf(value)
	if !ok {
		return fmt.Errorf("cordoned is %s, and has to be a list of broker IDs, as in [4]", value)
	}

	for _, item := range items {
		id, ok := int32Of(numberOf(item))
		if !ok {
			return fmt.Errorf("cordoned lists %s, which is not a broker ID", item)
		}
		o.Cordoned = append(o.Cordoned, id)
	}
	return nil
}

// underlying returns the value inside a dynamic one, and any other as it is.
func underlying(value attr.Value) attr.Value {
	if dynamic, ok := value.(types.Dynamic); ok && dynamic.UnderlyingValue() != nil {
		return dynamic.UnderlyingValue()
	}
	return value
}

// itemsOf returns the elements of a list, a set or a tuple.
func itemsOf(value attr.Value) ([]attr.Value, bool) {
	collection, ok := value.(interface{ Elements() []attr.Value })
	if !ok {
		return nil, false
	}
	return collection.Elements(), true
}

// numberOf returns the value as a number, or null. It converts strings, such as the keys of brokers,
// because Terraform does that only for arguments with a fixed type.
func numberOf(value attr.Value) types.Number {
	switch value := value.(type) {
	case types.Number:
		return value
	case types.String:
		if number, ok := new(big.Float).SetString(value.ValueString()); ok {
			return types.NumberValue(number)
		}
	}
	return types.NumberNull()
}
