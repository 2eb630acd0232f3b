package cli

import (
	"errors"
	"fmt"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// PartitionFlags select the partition of the events to read.
type PartitionFlags struct {
	partition, prefix *string
}

// AddPartitionFlags adds --partition and --nats.partition-prefix.
func AddPartitionFlags(c FlagSet) *PartitionFlags {
	return &PartitionFlags{
		partition: c.Flag("partition", "Partition of the events to read, as INDEX/COUNT. For example, 0/4 is the first of four "+
			"partitions. With auto/4, the index is the number at the end of the host name, as in a Kubernetes StatefulSet. The index "+
			"is appended to --nats.stream, as in BOT_EVENTS_0. Run the partitions command "+
			"to print the required NATS configuration.").PlaceHolder("INDEX/COUNT").String(),
		prefix: AddPartitionPrefixFlag(c),
	}
}

// AddPartitionPrefixFlag adds --nats.partition-prefix.
func AddPartitionPrefixFlag(c FlagSet) *string {
	return c.Flag("nats.partition-prefix", "Subject prefix of the partitions. With the default, partition 0 uses the subjects "+
		"bot.p.0.>. If you run two sets of partitions at the same time, give each set its own prefix.").
		Default(partition.DefaultPrefix).String()
}

// Apply changes the stream name and the subjects in source to those of the partition that
// --partition selects. It returns the partition and the NATS subject mappings that route events to
// the partitions. Without --partition, it does nothing and returns zero values.
func (f *PartitionFlags) Apply(source *jetstream.Options) (p partition.Partition, mappings map[string]string, err error) {
	if *f.partition == "" {
		return p, nil, nil
	}
	if source.MappingIsConfigured {
		return p, nil, errors.New("--partition cannot be combined with --mapping.file; for partitions, use the bridge in " + stream.BridgeGuide)
	}
	if p, err = partition.Parse(*f.partition, *f.prefix); err != nil {
		return p, nil, fmt.Errorf("--partition: %w", err)
	}
	if mappings, err = partition.Mappings(source.Subjects, p.Prefix, p.Count); err != nil {
		return p, nil, fmt.Errorf("--nats.subjects: %w", err)
	}
	source.Stream = p.Stream(source.Stream)
	source.Subjects = []string{p.Subjects()}
	if source.Check() != nil {
		return p, nil, fmt.Errorf("invalid --nats.partition-prefix %q: expected a valid subject without wildcards, such as %s",
			p.Prefix, partition.DefaultPrefix)
	}
	return p, mappings, nil
}
