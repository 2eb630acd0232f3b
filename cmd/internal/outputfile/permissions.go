package outputfile

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// copyPermissions gives a private file the owner, the group, the access control list and the mode of the file at path, as far as
// the process and the file system allow. It ignores errors, because each of them leaves the file more private than intended.
func copyPermissions(file *os.File, path string) {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return
	}
	const unchanged = -1
	mode := info.Mode().Perm()
	if file.Chown(unchanged, int(owner.Gid)) != nil || !copyACL(file, path) {
		// The group permissions would apply to different people, so grant only what everyone has.
		const groupBits, otherBits = 0o070, 0o007
		mode &= ^os.FileMode(groupBits) | (mode&otherBits)<<3
	}
	_ = file.Chmod(mode)
	_ = file.Chown(int(owner.Uid), unchanged) // last, because only the owner may change the rest
}

// copyACL gives a file the POSIX access control list (ACL) of the file at path, and reports whether it has succeeded. If a file
// has an ACL, the group bits of its mode are the limit for all entries, and not the permissions of its group.
func copyACL(file *os.File, path string) bool {
	const attribute, maxSize = "system.posix_acl_access", 64 << 10
	acl := make([]byte, maxSize)
	size, err := unix.Getxattr(path, attribute, acl)
	if err == nil {
		return unix.Fsetxattr(int(file.Fd()), attribute, acl[:size], 0) == nil
	}
	_, err = unix.Fgetxattr(int(file.Fd()), attribute, acl)
	if err != nil {
		return true // neither file has an ACL
	}
	return unix.Fremovexattr(int(file.Fd()), attribute) == nil // inherited from the directory
}
