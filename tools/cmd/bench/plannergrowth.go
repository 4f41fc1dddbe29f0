// SPDX-License-Identifier: MPL-2.0

package main

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"runtime/metrics"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/placement"
)

const plannerGrowthTableName = "planner-growth"

// plannerGrowthCases returns pairs of a cluster and a larger one.
func plannerGrowthCases() []plannerCase {
	unequalRacks := rackedBrokers(30, 3)
	unequalRacks[26].Rack, unequalRacks[29].Rack = unequalRacks[0].Rack, unequalRacks[0].Rack

	return []plannerCase{
		{"24 to 30, racks of 12, 10 and 8, 20,000 partitions", grown(unequalRacks, 24, 20_000)},
		{"24 to 30, racks of 12, 10 and 8, 200,000 partitions", grown(unequalRacks, 24, 200_000)},
		{"120 to 150 brokers, 20,000 partitions", grown(rackedBrokers(150, 3), 120, 20_000)},
		{"480 to 600 brokers, 20,000 partitions", grown(rackedBrokers(600, 3), 480, 20_000)},
		{"120 to 150 brokers, 20,000 partitions of at most 1 GiB", capped(grown(rackedBrokers(150, 3), 120, 20_000))},
		{"480 to 600 brokers, 20,000 partitions of at most 1 GiB", capped(grown(rackedBrokers(600, 3), 480, 20_000))},
	}
}

// capped builds a cluster whose largest partitions are cut to 1 GiB, so that all brokers can be even.
func capped(build func(*rand.Rand) (plannerInput, error)) func(*rand.Rand) (plannerInput, error) {
	return func(random *rand.Rand) (plannerInput, error) {
		in, err := build(random)
		for _, topic := range in.topics {
			for p, size := range topic.Sizes {
				topic.Sizes[p] = min(size, 1<<30)
			}
		}
		return in, err
	}
}

// costOf returns the processor time of a function, and the most heap that the process had meanwhile.
func costOf(run func()) (cpu time.Duration, heapMiB float64) {
	runtime.GC() // The garbage of earlier work does not count.

	done, peak := make(chan struct{}), make(chan uint64)
	go func() {
		ticker := time.NewTicker(10 * time.Millisecond)
		defer ticker.Stop()

		heap, most := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}, uint64(0)
		for isDone := false; !isDone; {
			select {
			case <-done:
				isDone = true
			case <-ticker.C:
			}
			metrics.Read(heap)
			most = max(most, heap[0].Value.Uint64())
		}
		peak <- most
	}()

	start := ownCPU()
	run()
	cpu = ownCPU() - start
	close(done)
	return cpu, float64(<-peak) / (1 << 20)
}

func (in plannerInput) measure() (plannerFigure, error) {
	var next map[string]placement.Assignment
	var err error
	cpu, heapMiB := costOf(func() { next, err = placement.RebalanceCluster(in.topics, in.brokers, in.options) })
	if err != nil {
		return plannerFigure{}, err
	}

	f := in.qualityOf(reassigned(in.topics, next))
	f.CPUSeconds, f.HeapMiB = cpu.Seconds(), heapMiB
	return f, nil
}

// plannerGrowthTable compares every second figure with the one before it.
func plannerGrowthTable(figures []plannerFigure) string {
	var rows []string
	for i, f := range figures {
		ratio := ""
		if i%2 == 1 {
			ratio = fmt.Sprintf("%.1f", f.CPUSeconds/figures[i-1].CPUSeconds)
		}
		rows = append(rows, fmt.Sprintf("%s | %.2f | %.1f %% | %.2f s | %.0f MiB | %s",
			f.Case, f.Copied, 100*f.Bytes, f.CPUSeconds, f.HeapMiB, ratio))
	}
	return markdownTable("cluster | copied / bound | bytes | CPU | heap | CPU / row above", rows) + cpuConditions()
}
