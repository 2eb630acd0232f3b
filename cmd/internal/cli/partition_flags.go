package cli

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

// PartitionFlags select the partition of the events to read.
type PartitionFlags struct {
	partition, prefix *string
}

// AddPartitionFlags adds --partition and --nats.partition-prefix.
func AddPartitionFlags(c FlagSet) *PartitionFlags {
	return &PartitionFlags{
		partition: c.Flag("partition", "Read one of several partitions, such as 0/4: the first of four. auto/4 takes the number from the end of "+
			"the host name, as StatefulSets give it. "+
			"The stream is then --nats.stream with the number, such as BOT_EVENTS_0. The command partitions prints what the server needs.").String(),
		prefix: AddPartitionPrefixFlag(c),
	}
}

// AddPartitionPrefixFlag adds --nats.partition-prefix.
func AddPartitionPrefixFlag(c FlagSet) *string {
	return c.Flag("nats.partition-prefix", "Prefix of the subjects of partitions: partition 0 has those below bot.p.0. Another number of "+
		"partitions beside this one needs another prefix.").
		Default(partition.DefaultPrefix).String()
}

// Apply changes the stream name and the subjects in source to those of the partition that
// --partition selects. It returns the partition and the NATS subject mappings that route events to
// the partitions. Without --partition, it does nothing and returns zero values.
func (f *PartitionFlags) Apply(source *jetstream.Options) (p partition.Partition, mappings map[string]string, err error) {
	if *f.partition == "" {
		return p, nil, nil
	}
	if p, err = partition.Parse(*f.partition, *f.prefix); err != nil {
		return p, nil, fmt.Errorf("--partition: %w", err)
	}
	if mappings, err = partition.Mappings(source.Subjects, p.Prefix, p.Count); err != nil {
		return p, nil, fmt.Errorf("--nats.subjects: %w", err)
	}
	source.Stream, source.Subjects = p.Stream(source.Stream), []string{p.Subjects()}
	if source.Check() != nil {
		return p, nil, fmt.Errorf("--nats.partition-prefix: %q is not valid: it looks like %s", p.Prefix, partition.DefaultPrefix)
	}
	return p, mappings, nil
}
