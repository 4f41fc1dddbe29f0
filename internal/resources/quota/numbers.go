// SPDX-License-Identifier: MPL-2.0

package quota

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"strconv"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
)

// numbersOf returns the known numbers of a map attribute as Kafka stores them. A null element declares nothing.
func numbersOf(m types.Map) map[string]float64 {
	all := map[string]float64{}
	for key, value := range m.Elements() {
		if number, ok := value.(types.Number); ok && !number.IsNull() && !number.IsUnknown() {
			all[key], _ = number.ValueBigFloat().Float64()
		}
	}
	return all
}

// numberMap returns a map attribute with these numbers. The prior map stays if it has them, because its
// notation may have more digits.
func numberMap(numbers map[string]float64, prior types.Map) types.Map {
	if maps.Equal(numbersOf(prior), numbers) {
		return prior
	}
	elements := map[string]attr.Value{}
	for key, value := range numbers {
		// The decimal number 0.1 differs from the binary number that is closest to it.
		number, _, _ := big.ParseFloat(strconv.FormatFloat(value, 'g', -1, 64), 10, 512, big.ToNearestEven)
		if number.IsInt() {
			number.SetFloat64(value) // The shortest notation rounds the last digits of an integer above 2^53.
		}
		elements[key] = types.NumberValue(number)
	}
	return types.MapValueMust(types.NumberType, elements)
}

// checkNumbers returns an error unless a map declares at least one number, and Kafka can store its integers
// without rounding them.
func checkNumbers(ctx context.Context, at path.Path, m types.Map) (diags diag.Diagnostics) {
	numbers := numbersOf(m)
	for key, stored := range numbers {
		if declared := m.Elements()[key].(types.Number).ValueBigFloat(); declared.IsInt() && declared.Cmp(big.NewFloat(stored)) != 0 { //nolint:forcetypeassert // numbersOf has seen its type
			diags.AddAttributeError(at, "Number is too large", fmt.Sprintf("Kafka would round %s = %s to %.0f. Integers up to 2^53 are exact.", key, declared.Text('f', 0), stored))
		}
	}
	if len(numbers) == 0 && shared.Known(ctx, m) {
		diags.AddAttributeError(at, "Empty map", "Declare at least one element, or remove the resource from the configuration.")
	}
	return diags
}
