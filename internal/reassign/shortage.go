// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"fmt"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
)

// Shortage is a volume that copies may take above a ceiling.
type Shortage struct {
	Broker int32

	disk   disk
	volume volume
	// total are the bytes to copy to the broker, and needed the most of them that the volume gets.
	total, needed int64
	// freed are the bytes that moves free on the volume before, and missing those above the ceiling.
	freed, missing int64
}

// Dirs returns the paths of the directories on the volume.
func (s *Shortage) Dirs() string { return s.volume.paths() }

func (v volume) paths() string { return display.OneLine(strings.Join(v.open, " and ")) }

// Percent returns how full the volume gets.
func (s *Shortage) Percent() float64 { return s.volume.percent(s.needed - s.freed) }

// percent returns how full the volume is with more bytes.
func (v volume) percent(more int64) float64 {
	return 100 * float64(v.total-v.free+more) / float64(max(v.total, 1))
}

// String compares the bytes to copy with the free space.
func (s *Shortage) String() string {
	text := fmt.Sprintf("broker %d has %s of disk space left in %s, and Kafka may copy %s there, "+
		"because it chooses the log directory with the fewest partitions",
		s.Broker, display.Bytes(s.volume.free), s.Dirs(), display.Bytes(s.needed))
	if s.total > s.disk.all+s.freed || len(s.disk.volumes) == 1 {
		text = fmt.Sprintf("broker %d has %s of disk space left, and %s are to be copied to it",
			s.Broker, display.Bytes(s.disk.all), display.Bytes(s.total))
	}

	if s.freed > 0 {
		text += fmt.Sprintf(", while moves free only %s before", display.Bytes(s.freed))
	}
	return text
}
