// Package faultfs provides an in-memory storage.FS for tests. Hooks can make any call fail, and a
// simulated power cut loses a random part of the unsynced data but never loses synced data. Only
// tests import it.
package faultfs

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

const (
	pageSize   = 4096
	sectorSize = 512
)

// ErrDead is the error for file system calls from a simulated process that was killed or lost
// power.
var ErrDead = errors.New("the power is off")

// Op identifies a method of storage.FS or storage.File.
type Op string

// The operations that a hook can intercept.
const (
	MkdirAll Op = "mkdir"
	Lock     Op = "lock"
	ReadDir  Op = "readdir"
	Create   Op = "create"
	Open     Op = "open"
	Update   Op = "update"
	WriteAt  Op = "overwrite"
	Rename   Op = "rename" // Call.Path is the new name
	Remove   Op = "remove"
	SyncDir  Op = "syncdir"
	Write    Op = "write"
	ReadAt   Op = "read"
	Size     Op = "size"
	Sync     Op = "sync"
	Close    Op = "close"
)

// Call describes one file system call. A hook may shorten Data to simulate a short write.
type Call struct {
	Op   Op
	Path string
	Data []byte // set for Write and WriteAt
}

// Hook intercepts a file system call. It calls do() to perform the real operation. To inject a
// fault, it may skip do(), kill the simulated process before or after do(), or return a different
// error.
type Hook func(c *Call, do func() error) error

// Disk is an in-memory disk. Synced data always survives PowerCut, and a random part of the
// unsynced data does. Pages may be missing or torn at a sector boundary, a file may grow without
// its data, and renames may be reordered.
type Disk struct {
	Hook Hook // intercepts every call; may be nil

	mu         sync.Mutex
	rng        *rand.Rand
	generation int // incremented on every restart, which invalidates older handles
	dead       bool
	locked     bool
	visible    map[string]*inode // directory entries that processes see
	durable    map[string]*inode // directory entries that survive a power cut
	pending    []func(map[string]*inode)
}

type inode struct {
	visible []byte // content that processes see
	durable []byte // content that survives a power cut
	dirty   map[int]bool
}

var _ storage.FS = (*Disk)(nil)

// NewDisk returns an empty disk. The seed determines which data power cuts lose.
func NewDisk(seed uint64) *Disk {
	return &Disk{rng: rand.New(rand.NewPCG(seed, 0)), visible: map[string]*inode{}, durable: map[string]*inode{}}
}

// Kill simulates the death of the process. All later calls fail and have no effect, but earlier
// writes remain visible.
func (d *Disk) Kill() { d.mu.Lock(); d.dead = true; d.mu.Unlock() }

// Restart lets a new process use the disk after Kill. No data is lost.
func (d *Disk) Restart() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.generation++
	d.dead = false
	d.locked = false
}

// PowerCut loses a random part of the unsynced data and lets a new process use the disk.
func (d *Disk) PowerCut() {
	d.Restart()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.rng.Shuffle(len(d.pending), func(i, j int) { d.pending[i], d.pending[j] = d.pending[j], d.pending[i] })
	for _, change := range d.pending {
		if d.rng.IntN(2) == 0 {
			change(d.durable)
		}
	}
	d.pending = nil
	for _, name := range slices.Sorted(maps.Keys(d.durable)) { // sorted, so that the result depends only on the seed
		d.durable[name].flushRandomly(d.rng)
	}
	d.visible = maps.Clone(d.durable)
}

// flushRandomly persists a random subset of the dirty pages, as the kernel might have done before
// the power failed, and drops the rest.
func (i *inode) flushRandomly(rng *rand.Rand) {
	if len(i.dirty) > 0 && rng.IntN(4) > 0 {
		size := len(i.durable) + rng.IntN(len(i.visible)-len(i.durable)+1)
		if rng.IntN(2) == 0 {
			size = len(i.visible)
		}
		i.resize(size)
		for _, p := range slices.Sorted(maps.Keys(i.dirty)) {
			switch rng.IntN(3) {
			case 0:
				i.writeBack(p, pageSize)
			case 1:
				i.writeBack(p, sectorSize*rng.IntN(pageSize/sectorSize))
			}
		}
	}
	i.dirty = map[int]bool{}
	i.visible = slices.Clone(i.durable)
}

func (i *inode) resize(size int) {
	i.durable = append(i.durable, make([]byte, max(0, size-len(i.durable)))...)
}

func (i *inode) writeBack(page, n int) {
	if start := page * pageSize; start < len(i.durable) {
		copy(i.durable[start:], i.visible[start:min(start+n, len(i.visible))])
	}
}

// do runs a file operation through the hook. It fails with ErrDead if the simulated process was
// killed, or if the file was opened before the last restart. The first argument is the value of
// d.generation when the file was opened, or -1 if the operation involves no open file.
func (d *Disk) do(generation int, c *Call, f func() error) error {
	alive := func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		stale := generation >= 0 && generation != d.generation
		if d.dead || stale {
			return ErrDead
		}
		return f()
	}
	err := error(nil)
	if d.Hook == nil {
		err = alive()
	} else {
		err = d.Hook(c, alive)
	}
	if err != nil {
		return &fs.PathError{Op: string(c.Op), Path: c.Path, Err: err}
	}
	return nil
}

func (d *Disk) call(op Op, path string, f func() error) error {
	return d.do(-1, &Call{Op: op, Path: path}, f)
}

func (d *Disk) changeDir(change func(map[string]*inode)) {
	change(d.visible)
	d.pending = append(d.pending, change)
}

// MkdirAll succeeds; directories are not simulated.
func (d *Disk) MkdirAll(dir string) error {
	return d.call(MkdirAll, dir, func() error { return nil })
}

// Lock acquires the disk's single lock, regardless of name.
func (d *Disk) Lock(name string) (storage.Lock, error) {
	h := &handle{d: d, name: name, lock: true}
	return h, d.call(Lock, name, func() error {
		if d.locked {
			return storage.ErrLocked
		}
		d.locked = true
		h.generation = d.generation
		return nil
	})
}

// ReadDir returns the names in a directory.
func (d *Disk) ReadDir(dir string) (names []string, err error) {
	err = d.call(ReadDir, dir, func() error {
		for name := range d.visible {
			if filepath.Dir(name) == filepath.Clean(dir) {
				names = append(names, filepath.Base(name))
			}
		}
		slices.Sort(names)
		return nil
	})
	return names, err
}

// Create creates a file that must not exist yet.
func (d *Disk) Create(name string) (storage.File, error) {
	h := &handle{d: d, name: name, inode: &inode{dirty: map[int]bool{}}}
	return h, d.call(Create, name, func() error {
		if d.visible[name] != nil {
			return fs.ErrExist
		}
		h.generation = d.generation
		d.changeDir(func(names map[string]*inode) { names[name] = h.inode })
		return nil
	})
}

// Open opens a file for reading.
func (d *Disk) Open(name string) (storage.File, error) {
	h := &handle{d: d, name: name}
	return h, d.call(Open, name, func() error {
		h.generation = d.generation
		h.inode = d.visible[name]
		if h.inode == nil {
			return fs.ErrNotExist
		}
		return nil
	})
}

// OpenInPlace opens a file for overwriting in place, and creates it if necessary.
func (d *Disk) OpenInPlace(name string) (storage.InPlaceFile, error) {
	h := &handle{d: d, name: name}
	return h, d.call(Update, name, func() error {
		h.generation = d.generation
		h.inode = d.visible[name]
		if h.inode == nil {
			h.inode = &inode{dirty: map[int]bool{}}
			d.changeDir(func(names map[string]*inode) { names[name] = h.inode })
		}
		return nil
	})
}

// Rename renames a file, replacing any file with the new name.
func (d *Disk) Rename(from, to string) error {
	return d.call(Rename, to, func() error {
		i := d.visible[from]
		if i == nil {
			return fs.ErrNotExist
		}
		d.changeDir(func(names map[string]*inode) { delete(names, from); names[to] = i })
		return nil
	})
}

// Remove removes a file.
func (d *Disk) Remove(name string) error {
	return d.call(Remove, name, func() error {
		if d.visible[name] == nil {
			return fs.ErrNotExist
		}
		d.changeDir(func(names map[string]*inode) { delete(names, name) })
		return nil
	})
}

// SyncDir makes all pending directory changes durable.
func (d *Disk) SyncDir(dir string) error {
	return d.call(SyncDir, dir, func() error {
		for _, change := range d.pending {
			change(d.durable)
		}
		d.pending = nil
		return nil
	})
}

// LoseDirty simulates a failed fsync on Linux, which marks the file's dirty pages as clean without
// writing them. The loss only becomes visible after the next power cut.
func (d *Disk) LoseDirty(name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if i := d.visible[name]; i != nil {
		i.resize(len(i.visible))
		i.dirty = map[int]bool{}
	}
	return syscall.EIO
}

type handle struct {
	d          *Disk
	name       string
	generation int
	inode      *inode
	lock       bool
}

// Held always reports that the lock is still held, because the simulated disk has only one
// directory and one lock.
func (h *handle) Held() error { return nil }

func (h *handle) do(op Op, f func() error) error {
	return h.d.do(h.generation, &Call{Op: op, Path: h.name}, f)
}

func (h *handle) Write(p []byte) (int, error) { return h.write(Write, p, -1) }

func (h *handle) WriteAt(p []byte, off int64) (int, error) { return h.write(WriteAt, p, int(off)) }

// write writes p at off, or appends it if off is negative.
func (h *handle) write(op Op, p []byte, off int) (n int, err error) {
	c := &Call{Op: op, Path: h.name, Data: p}
	err = h.d.do(h.generation, c, func() error {
		start := off
		if off < 0 {
			start = len(h.inode.visible)
		}
		n = len(c.Data)
		end := start + n
		h.inode.visible = append(h.inode.visible, make([]byte, max(0, end-len(h.inode.visible)))...)
		copy(h.inode.visible[start:], c.Data)
		for page := start / pageSize; page*pageSize < end; page++ {
			h.inode.dirty[page] = true
		}
		return nil
	})
	return n, err
}

func (h *handle) ReadAt(p []byte, off int64) (n int, err error) {
	err = h.do(ReadAt, func() error {
		n = copy(p, h.inode.visible[min(off, int64(len(h.inode.visible))):])
		return nil
	})
	if err == nil && n < len(p) {
		err = io.EOF
	}
	return n, err
}

func (h *handle) Size() (n int64, err error) {
	err = h.do(Size, func() error { n = int64(len(h.inode.visible)); return nil })
	return n, err
}

func (h *handle) Sync() error {
	return h.do(Sync, func() error {
		h.inode.resize(len(h.inode.visible))
		for page := range h.inode.dirty {
			h.inode.writeBack(page, pageSize)
		}
		h.inode.dirty = map[int]bool{}
		return nil
	})
}

func (h *handle) Close() error {
	if !h.lock {
		return h.do(Close, func() error { return nil })
	}
	h.d.mu.Lock()
	defer h.d.mu.Unlock()
	if h.generation == h.d.generation {
		h.d.locked = false
	}
	return nil
}
