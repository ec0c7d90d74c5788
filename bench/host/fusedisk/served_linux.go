package fusedisk

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/raftmark/raftmark/bench/host/fusedisk/internal/volume"
)

// served is the volume that the disk process has mounted.
type served struct {
	at     string
	volume *volume.Volume
}

func (s *served) do(c command) (a answer, err error) {
	switch v := s.volume; {
	case c.Start != nil && v == nil:
		err = s.start(*c.Start)
	case v == nil || c.Start != nil:
		err = errors.New("start must be the first command, and be sent only once")
	case c.Stall:
		v.Stall()
	case !c.Slow.IsZero():
		v.Slow(c.Slow)
	case c.Heal:
		v.Heal()
	case c.WriteBack:
		err = v.WriteBack()
	case c.Cut:
		err = v.Cut()
	case c.Counts:
		a.Counts = Counts(v.Counts())
	}

	return a, err
}

func (s *served) start(o Options) error {
	if err := available(); err != nil {
		return err
	}
	if live, err := clean(o.Mount); err != nil {
		return err
	} else if live {
		return fmt.Errorf("Mount %s: a disk that is in use is mounted there", o.Mount)
	}
	if err := errors.Join(os.MkdirAll(o.Folder, 0o755), os.MkdirAll(o.Mount, 0o755)); err != nil {
		return err
	}

	syscall.Umask(0) // the kernel has already applied the caller's umask
	v, err := volume.New(volume.Options{Folder: o.Folder, Commit: o.Commit, Writeback: o.Writeback})
	if err != nil {
		return err
	}

	if err := v.Mount(o.Mount); err != nil {
		_ = v.Close() // the volume has no data to lose yet
		err = fmt.Errorf("mount at %s: %w", o.Mount, err)
		if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EACCES) || errors.Is(err, syscall.ENODEV) {
			return unavailableError{err}
		}
		return err
	}

	s.at = o.Mount
	s.volume = v
	return nil
}

// available returns an error if /dev/fuse cannot be opened. Mounting may still fail.
func available() error {
	device, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	if err != nil {
		return unavailableError{err}
	}
	return device.Close()
}

func (s *served) close() error {
	if s.volume == nil {
		return nil
	}
	s.volume.Heal() // otherwise unmounting would wait for blocked operations
	return errors.Join(volume.Unmount(s.at), s.volume.Close())
}

// clean removes stale mounts of killed disk processes, and reports whether a live mount remains.
func clean(at string) (live bool, err error) { return volume.Clean(at) }
