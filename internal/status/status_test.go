// SPDX-License-Identifier: MPL-2.0

package status

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/platformprofile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }

// crowded is a report with long names, large numbers and many rows.
func crowded() report {
	topic, brokers := strings.Repeat("long.", 49)+"name", []int32{1001, 1002, 1003, 1004, 1005}
	return report{
		ClusterID: "id\x1b[2J",
		Brokers: []broker{
			{ID: 1001, Rack: "eu-central-1\x1b[2J-zone-a", State: diskFailed, Replicas: 120000, Leaders: 40000, SizeBytes: new(int64(1023 << 30))},
			{ID: 1002, State: down},
		},
		Reassignments: []overview.Move{
			{Topic: topic, Partition: 127, Replicas: brokers, Adding: brokers[:1], CopiedBytes: new(int64(1 << 30)), RemainingBytes: new(int64(3 << 30))},
			{Topic: "empty", Replicas: brokers[:2], CopiedBytes: new(int64(0)), RemainingBytes: new(int64(0))},
			{Topic: "hidden", Replicas: brokers[:2]},
		},
		UnderReplicated: append(
			slices.Repeat([]overview.Partition{{Topic: topic, Leader: 1001, Replicas: brokers, OutOfSync: brokers[1:2]}}, 20),
			overview.Partition{Topic: "offline", Leader: -1, Replicas: brokers, OutOfSync: brokers}),
		UnneededThrottles: &throttle.Unneeded{Topics: []string{topic}, Brokers: brokers[:1]},
		Warnings:          []string{"Not authorized for " + topic},
	}
}

func TestTextFitsTheScreen(t *testing.T) {
	for _, width := range []int{20, 60, 80, 200} {
		for _, color := range []bool{false, true} {
			s := screen{width: width, height: 24, terminal: true, color: color}
			output := crowded().text(s)
			if text.LongestLineLen(output) > width || strings.Contains(output, "\x1b") != color {
				t.Errorf("On %+v:\n%s", s, output)
			}
			if frame := s.frame(output); strings.Count(frame, "\n") != s.height-1 || !strings.Contains(frame, "Enlarge") {
				t.Errorf("The frame on %+v:\n%q", s, frame)
			}
		}
	}
}

func TestTextInAPipe(t *testing.T) {
	output := crowded().text(screenOf(&bytes.Buffer{}))
	t.Log("\n" + output)

	isSpecial := func(r rune) bool { return r > unicode.MaxASCII || unicode.IsControl(r) && r != '\n' }
	if strings.ContainsFunc(output, isSpecial) || text.LongestLineLen(output) > 80 {
		t.Error("The output is not plain text of 80 columns")
	}
	for _, want := range []string{"40000+  ########\n", "name-127 ", "25%  ##......  3.0 GiB\n", "1001,1002 +3", "offline-0", "and 6 more"} {
		if !strings.Contains(output, want) {
			t.Errorf("The output lacks %q", want)
		}
	}
}

func TestWriteRatesFit80Columns(t *testing.T) {
	r := crowded()
	r.showsTraffic, r.Brokers[0].BytesIn, r.Brokers[0].LeaderBytesIn = true, new(int64(1000<<20)), new(int64(300<<20))

	output := r.text(screenOf(&bytes.Buffer{}))
	if !strings.Contains(output, "1001  1000 MiB/s  ########  300 MiB/s  ########\n") || text.LongestLineLen(output) > 80 {
		t.Errorf("The output is:\n%s", output)
	}
}

func TestStatesOfBrokers(t *testing.T) {
	s := overview.Snapshot{
		Brokers: []kafkaapi.Broker{{ID: 1}, {ID: 2}, {ID: 3}, {ID: 4}, {ID: 5, Fenced: true}},
		Topics:  []kafkaapi.TopicDescription{{Partitions: []kafkaapi.PartitionDescription{{Leader: 1, Replicas: []int32{1, 6}}}}},
		LogDirs: []kafkaapi.BrokerLogDirs{
			{Broker: 1, Err: kafkaapi.ErrNotAuthorized},
			{Broker: 2, Dirs: []kafkaapi.LogDir{{Cordoned: true}}},
			{Broker: 3, Dirs: []kafkaapi.LogDir{{}, {Err: &kafkaapi.Error{}}}},
			{Broker: 4, Err: kafkaapi.ErrBrokerUnavailable},
		},
	}

	var got []string
	for _, b := range brokersOf(s) {
		got = append(got, b.State)
	}
	if want := []string{up, cordoned, diskFailed, unreachable, down, down}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestSmallScreenShowsMovesFirst(t *testing.T) {
	r := crowded()
	r.Brokers, r.Progress = slices.Repeat(r.Brokers, 20), &overview.Progress{Partitions: 3}

	s := screen{width: 80, height: 24, terminal: true}
	frame := s.frame(r.text(s))
	for _, want := range []string{"Running moves only", "name-127 ", "hidden-0", "offline-0"} {
		if !strings.Contains(frame, want) {
			t.Errorf("The window lacks %q:\n%s", want, frame)
		}
	}
}

func TestFullnessOfDisks(t *testing.T) {
	dir := func(path string, usable int64) kafkaapi.LogDir {
		return kafkaapi.LogDir{Path: path, TotalBytes: 1000 << 30, UsableBytes: usable << 30}
	}
	r := report{AllTopicsVisible: true, Brokers: brokersOf(overview.Snapshot{
		Brokers: []kafkaapi.Broker{{ID: 1}, {ID: 2}, {ID: 3}},
		LogDirs: []kafkaapi.BrokerLogDirs{
			{Broker: 1, Dirs: []kafkaapi.LogDir{dir("/only", 500)}},
			{Broker: 2, Dirs: []kafkaapi.LogDir{dir("/a", 900), dir("/b", 85), {Path: "/c", Err: &kafkaapi.Error{}}}},
			{Broker: 3, Dirs: []kafkaapi.LogDir{{Path: "/old", TotalBytes: -1, UsableBytes: -1}}},
		},
	})}

	s := screenOf(&bytes.Buffer{})
	want := `BROKER  RACK  STATE        REPLICAS  SIZE            FULL  LEADERS
     1  -     up                  0   0 B  ........   50%        0  ........
     2  -     disk_failed         0   0 B  ........   92%        0  ........
     3  -     up                  0   0 B  ........     ?        0  ........
BROKER  LOG DIRECTORY  STATE        FULL               FREE
     2  /c             disk_failed     ?                  ?
     2  /b             up            92%  #######.   85 GiB
     2  /a             up            10%  #.......  900 GiB
`
	if got := r.brokerTable(s) + r.diskTable(s); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestErrors(t *testing.T) {
	t.Setenv("KAFKA_BOOTSTRAP_SERVERS", "")
	for args, want := range map[string]string{"": "KAFKA_BOOTSTRAP_SERVERS", "-follow": "-follow", "watch": "Use -watch"} {
		var out, errOut bytes.Buffer
		if code := Run(t.Context(), strings.Fields(args), &out, &errOut); code != 1 || out.Len() > 0 || !strings.Contains(errOut.String(), want) {
			t.Errorf("status %s: exit code %d, output %q, error %q", args, code, &out, &errOut)
		}
	}
}

type writerFunc func([]byte)

func (f writerFunc) Write(p []byte) (int, error) {
	f(p)
	return len(p), nil
}

// The imitated platform has neither reassignments nor log directories.
func TestWatchOnlyReads(t *testing.T) {
	for _, imitated := range []bool{false, true} {
		recorder := testbed.Record(t, testbed.Shared(t))
		if imitated {
			recorder.Imitate(platformprofile.EventHubs)
		}
		t.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(recorder.BootstrapServers(), ","))

		ctx, interrupt := context.WithCancel(t.Context())
		lines := 0
		code := Run(ctx, []string{"-watch", "-json"}, writerFunc(func(line []byte) {
			var r report
			err := json.Unmarshal(line, &r)
			if err != nil || bytes.Count(line, []byte("\n")) != 1 || (r.Reassignments == nil) != imitated || (len(r.Warnings) > 0) != imitated {
				t.Errorf("%s: %v", line, err)
			}
			if lines++; lines == 2 || imitated {
				interrupt()
			}
		}), t.Output())

		if code != 0 || ctx.Err() == nil || len(recorder.Writes()) > 0 {
			t.Errorf("Exit code %d after %d lines and:\n%s", code, lines, recorder)
		}
		interrupt()
	}
}
