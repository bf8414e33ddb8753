#!/bin/sh
# Last changes to the tree of the image, $1: what differs between two builds goes, boot files get fixed names.
set -eu
root=$1
# Packed once, by the squashfs: unpacking each of them again is slow at the start.
find "$root/usr/lib/modules" -name '*.ko.xz' -print0 | xargs -0 -n 50 -P 2 xz -d
kernel=$(ls "$root/usr/lib/modules")
chroot "$root" depmod "$kernel"
chroot "$root" update-initramfs -c -k "$kernel" >/dev/null
# The installer checks each disk's drivers against this list.
chroot "$root" lsinitramfs "/boot/initrd.img-$kernel" | sed -n 's,.*/\(.*\)[.]ko$,\1,p' | tr - _ | sort >"$root/usr/lib/holdfast/boot-modules"
rm -f "$root"/boot/System.map* "$root"/boot/config-*
for kernel in "$root"/boot/vmlinuz-*; do ln -sf "${kernel##*/}" "$root/boot/vmlinuz"; done
for initrd in "$root"/boot/initrd.img-*; do ln -sf "${initrd##*/}" "$root/boot/initrd.img"; done
rm -f "$root/initrd.img" "$root/initrd.img.old" "$root/vmlinuz" "$root/vmlinuz.old"
rm -f "$root/boot/"*.old

# The EFI folder of the ESP. The build, the boot loader update and the installer's repair all copy it.
efi=$root/usr/lib/holdfast/efi/BOOT
mkdir "$efi"
cp "$root/usr/lib/shim/shimx64.efi.signed" "$efi/BOOTX64.EFI"
cp "$root/usr/lib/shim/mmx64.efi.signed" "$efi/mmx64.efi"
cp "$root/usr/lib/grub/x86_64-efi-signed/grubx64.efi.signed" "$efi/grubx64.efi"
rm -r "$root/usr/lib/shim" "$root/usr/lib/grub/x86_64-efi-signed"

# Links to excluded firmware.
find "$root/usr/lib/firmware" -xtype l -delete
# VMware's agent authenticates nobody, and leaves the network to networkd.
rm -r "$root/etc/systemd/system/open-vm-tools.service.requires" "$root/etc/vmware-tools/scripts/vmware/network"

# The account of nobody has a password, and the one of root none that fits.
chroot "$root" usermod -p '!*' -s /usr/sbin/nologin root

: >"$root/etc/machine-id"
rm -f "$root/var/lib/dbus/machine-id"
rm -rf "$root/var/log/"* "$root/var/cache/ldconfig" "$root/var/cache/apt" "$root/var/lib/apt/lists" "$root/var/cache/debconf"
rm -f "$root/var/lib/dpkg/"*-old "$root/var/lib/systemd/random-seed" "$root/etc/"*- "$root/var/lib/systemd/catalog/database"
rm -rf "$root/etc/apt/sources.list" "$root/etc/apt/sources.list.d"
rm -f "$root/etc/resolv.conf"
ln -s /run/systemd/resolve/resolv.conf "$root/etc/resolv.conf"
mkdir -p "$root/data" "$root/boot/efi" "$root/var/log/journal" "$root/var/lib/holdfast"
# Settings on the data partition; see apps/node/src/machine/network/saved-network.ts.
ln -s /data/network/timesyncd.conf "$root/etc/systemd/timesyncd.conf.d/servers.conf"
ln -s /data/network/10-fixed.network "$root/etc/systemd/network/10-fixed.network"
