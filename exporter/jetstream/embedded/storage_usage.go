package embedded

import (
	"github.com/nats-io/nats-server/v2/server"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// Usage describes the storage of all streams on the server. Sizes are in bytes.
type Usage struct {
	Used    int64
	Limit   int64            // value of Used at which the server rejects messages, or the disk is full
	Full    bool             // whether the server rejects messages for lack of space
	Streams map[string]int64 // size of each stream, by name

	free     int64 // free disk space
	capped   int64 // part of Used that is in streams that discard old messages at a size limit
	reserved int64 // sum of the size limits of those streams
}

// Usage measures the storage. It is cheap enough for every scrape.
func (e *Server) Usage() Usage {
	free, err := storage.FreeSpace(e.dir)
	if err != nil {
		free = assumedFreeSpace
	}
	s := e.NATS()
	diskFull := free < probeSize
	info, err := s.Jsz(&server.JSzOptions{Streams: true, Config: true})
	if err != nil || info.Disabled { // the server is restarting, or has given up after a failed write
		return Usage{Full: diskFull}
	}
	u := Usage{Used: int64(info.Store), Streams: map[string]int64{}, free: free}
	u.Limit = min(info.Config.MaxStore, u.Used+free) // other files may have grown since the server started
	writeFailed := diskFull && writeError(s) != ""
	u.Full = u.Used >= u.Limit || writeFailed
	for _, account := range info.AccountDetails {
		for i := range account.Streams {
			u.add(&account.Streams[i])
		}
	}
	return u
}

func (u *Usage) add(s *server.StreamDetail) {
	if s.Config.Storage != server.FileStorage {
		return
	}
	u.Streams[s.Name] = int64(s.State.Bytes)
	if s.Config.MaxBytes > 0 && s.Config.Discard == server.DiscardOld {
		u.capped += int64(s.State.Bytes)
		u.reserved += s.Config.MaxBytes
	}
}

// Ratio returns how close the server is to rejecting messages, from 0 to 1. Streams that discard old
// messages cannot fill the storage as long as their size limits fit into it. In that case, the ratio
// describes only the other streams and the space that is left for them.
func (u Usage) Ratio() float64 {
	uncapped := max(u.Used-u.capped, 0)
	switch {
	case u.Full:
		return 1
	case u.Limit == 0:
		return 0
	case u.reserved+uncapped < u.Limit:
		return float64(uncapped) / float64(u.Limit-u.capped)
	default:
		return float64(u.Used) / float64(u.Limit)
	}
}

// HighestRatio is like Ratio, but does not fall when a restart raises the storage limit of a disk that is filling up.
func (u Usage) HighestRatio() float64 {
	lowest := u
	lowest.Limit = u.lowestLimit()
	return min(max(u.Ratio(), lowest.Ratio()), 1)
}

// lowestLimit returns the lowest storage limit that a start on this disk can set. See diskSpace.limit.
func (u Usage) lowestLimit() int64 { return min(u.Limit, (u.Used+u.free)/4*3) }
