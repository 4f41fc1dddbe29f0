// SPDX-License-Identifier: MPL-2.0

package clusterbalance

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

func TestRatedCopiesNeedTheirChecks(t *testing.T) {
	c := growing()
	if plain, chosen := c.choose(t, c.applying(defaults())); chosen == plain {
		t.Error("Rates are not used without a risk")
	}
	if plain, chosen := c.choose(t, withoutChecks(t, c.applying(defaults()))); chosen != plain {
		t.Error("Rates are used although their risks were not checked")
	}

	for _, topic := range c.topics {
		topic.configsErr = kafkaapi.ErrNotAuthorized
	}
	if plain, chosen := c.choose(t, c.applying(defaults())); chosen != plain {
		t.Error("Rates change topics whose configs are unknown")
	}
}

func TestCopiesUseTheRatesThatAreKnown(t *testing.T) {
	c := growing()
	c.topics[0].lookupErr = errors.New("no answer")

	c.apply(t, c.applying, defaults()).expect(t)
	c.expectHot(t, 2, 2, 2)
	c.expectNoWork(t, defaults())
}

func TestCopiesWithoutTrafficAreThePlainOnes(t *testing.T) {
	c := growing()
	for _, topic := range c.topics {
		topic.rates[0] = 0
	}
	if plain, chosen := c.choose(t, c.applying(defaults())); chosen != plain {
		t.Errorf("The apply has the moves %v", chosen.moves)
	}
}

// Rates would elect followers that the plan has not shown, and a follower can lack records.
func TestApplyWithoutCopiesReadsNoRates(t *testing.T) {
	c := hotBroker()
	for _, g := range []goal{defaults(), demoting(2), demoting(3), defaults()} {
		planned := decided(t, c.read(g), g)
		if c.apply(t, c.applying, g).expect(t); len(c.lookups) > 0 {
			t.Errorf("With %v demoted, the apply has read %v", g.Demoted, c.lookups)
		}

		applied := c.lists()
		c.take(planned)
		c.expectLists(t, applied)
	}
}

func TestCopiesWaitTenSecondsForTheRatesAtMost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := growing(), time.Now()
		c.hangs = true

		a := c.applying(defaults())
		for range 2 {
			if plain, chosen := c.choose(t, a); chosen != plain || len(plain.moves) == 0 || time.Since(start) != 10*time.Second {
				t.Errorf("After %s, the apply has the moves %v", time.Since(start), chosen.moves)
			}
		}
	})
}

func TestRatedCopiesStayWithinTheBytesThatAreLeft(t *testing.T) {
	c := growing()
	_, rated := c.choose(t, c.applying(defaults()))
	needed := rated.bytesToCopy()

	for name, limit := range map[string]func(a *applying, bytes int64){
		"max_bytes":     func(a *applying, bytes int64) { a.goal.MaxBytes = bytes },
		"earlier round": func(a *applying, bytes int64) { a.goal.MaxBytes, a.copied = 2*needed, 2*needed-bytes },
		"the plan": func(a *applying, bytes int64) {
			a.bound = bound{reviewed: &reviewed{Bytes: bytes * 4 / 5}, limitsBytes: true}
		},
	} {
		for bytes, fits := range map[int64]bool{needed + 5: true, needed - 5: false} {
			a := c.applying(defaults())
			plain := decided(t, c.read(a.goal), a.goal)
			if limit(a, bytes); (a.withRates(t.Context(), plain) != plain) != fits {
				t.Errorf("%s: want %t for %d of %d bytes", name, fits, bytes, needed)
			}
		}
	}
}

func TestRatedCopiesMustFitOnTheDisks(t *testing.T) {
	c := growing()
	a := c.applying(emptying(1))
	fitting, dropped := decided(t, c.read(a.goal), a.goal), decided(t, c.read(a.goal), a.goal)
	dropped.hasDropped = true

	c.volumes[2], c.volumes[3] = 5, 5
	tooLarge, empty := decided(t, c.read(a.goal), a.goal), decided(t, hotBroker().read(defaults()), defaults())
	for name, w := range map[string]*work{"fitting": fitting, "dropped": dropped, "too large": tooLarge, "empty": empty} {
		if a.mayCopy(w) != (w == fitting) {
			t.Errorf("%s: the result is %t", name, a.mayCopy(w))
		}
	}

	if plain, chosen := c.choose(t, a); chosen != plain {
		t.Errorf("The apply copies %d bytes", chosen.bytesToCopy())
	}
}

func TestCopiesBesideABrokerThatIsDownReadNoRates(t *testing.T) {
	c := growing().add("idle", 1, 0, 4, 2)
	c.volumes[4], c.down = 100, []int32{4}

	if plain, chosen := c.choose(t, c.applying(emptying(1))); chosen != plain || plain.bytesToCopy() == 0 || len(c.lookups) > 0 {
		t.Errorf("The apply has read %v for the moves %v", c.lookups, chosen.moves)
	}
}

// Without the former moves, the checks of later writes would count both kinds of work as made.
func TestAlternativeReplacesThePlainMovesThatDiffer(t *testing.T) {
	c := growing()
	plain, rated := c.choose(t, c.applying(defaults()))

	other := alternative(t.Context(), plain, rated)
	for p := range plain.partitions {
		_, hasPlain := plain.moves[p]
		_, hasRated := rated.moves[p]
		differs := !slices.Equal(plain.next(p), rated.next(p))
		if name := p.topic.Name; len(other.Former.ByTopic[name]) > 0 != (differs && hasPlain) || len(other.Moves.ByTopic[name]) > 0 != (differs && hasRated) {
			t.Errorf("%s goes to %v instead of %v: %v instead of %v", p, rated.next(p), plain.next(p), other.Moves.ByTopic[name], other.Former.ByTopic[name])
		}
	}
}

func TestOnlyCopiesMayHaveNotes(t *testing.T) {
	copying, reordering := decided(t, growing().read(defaults()), defaults()), decided(t, hotBroker().read(defaults()), demoting(1))
	if !alternative(t.Context(), copying, copying).AllowsNotes || alternative(t.Context(), reordering, reordering).AllowsNotes {
		t.Error("Want notes to be allowed for copies, and only for those")
	}
}
