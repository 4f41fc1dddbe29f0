// SPDX-License-Identifier: MPL-2.0

package testbed

import "testing"

func TestBrokersStoreDataWhereJavaFindsAMountPoint(t *testing.T) {
	const machine, chroot = "/dev/vda / ext4 rw 0 0\nproc /proc proc rw 0 0\n", "proc /proc proc rw 0 0\ntmpfs /dev/shm tmpfs rw 0 0\n"
	for _, c := range []struct {
		path, mounts string
		want         bool
	}{
		{"/tmp", machine, true},
		{"/tmp", chroot, false},
		{"/dev/shm", chroot, true},
		{"/dev", chroot, false},
	} {
		if got := isMounted(c.path, c.mounts); got != c.want {
			t.Errorf("%s is mounted: %v, want %v, with\n%s", c.path, got, c.want, c.mounts)
		}
	}
}
