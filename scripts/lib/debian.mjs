// Programs of Debian that tests use beside the packages of npm.
import { existsSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { must, run, StepError, step } from './run.mjs'

/** Where Debian puts libraries of this kind of machine. */
const libraries = `/usr/lib/${{ x64: 'x86_64', arm64: 'aarch64' }[process.arch]}-linux-gnu`

/** Where Debian puts modules of Python. */
const modules = '/usr/lib/python3/dist-packages'

/** A program (or the whole path of a file), the package that brings it, and the runners that need it; `quick` is `npm test`. */
const programs = [
  { program: 'openssl', package: 'openssl', runners: ['quick', 'unit', 'integration', 'e2e', 'kubelet'] },
  // One-time codes as an app makes them.
  { program: 'oathtool', package: 'oathtool', runners: ['quick', 'unit', 'e2e'] },
  { program: 'ip', package: 'iproute2', runners: ['quick', 'unit', 'integration', 'drill', 'kubelet'] },
  { program: 'curl', package: 'curl', runners: ['quick', 'integration', 'e2e', 'packages', 'kubelet'] },
  { program: 'jq', package: 'jq', runners: ['integration', 'kubelet'] },
  { program: 'dbus-daemon', package: 'dbus', runners: ['integration'] },
  { program: 'avahi-daemon', package: 'avahi-daemon', runners: ['integration'] },
  { program: 'avahi-browse', package: 'avahi-utils', runners: ['integration'] },
  // Links that drop and narrow what they carry, and clocks that jump; `tc` comes with iproute2.
  { program: 'keepalived', package: 'keepalived', runners: ['integration', 'drill'] },
  { program: '/usr/bin/arping', package: 'iputils-arping', runners: ['integration', 'drill'] },
  { program: 'nft', package: 'nftables', runners: ['integration', 'drill', 'packages'] },
  {
    program: `${libraries}/faketime/libfaketime.so.1`,
    package: 'libfaketime',
    runners: ['quick', 'integration', 'drill', 'release'],
  },
  { program: 'named-checkzone', package: 'bind9-utils', runners: ['quick', 'unit'] },
  { program: 'dnsmasq', package: 'dnsmasq-base', runners: ['quick', 'unit', 'integration'] },
  { program: '/lib/systemd/systemd-timesyncd', package: 'systemd-timesyncd', runners: ['integration'] },
  {
    program: 'chromium-headless-shell',
    package: 'chromium-headless-shell',
    runners: ['quick', 'e2e', 'drill', 'vm', 'kubelet'],
  },
  // The manual's pictures: their palette, and the scripts of the demo's names.
  { program: 'pngquant', package: 'pngquant', runners: ['pictures'] },
  ...['fonts-noto-core', 'fonts-noto-cjk', 'fonts-noto-color-emoji', 'fonts-noto-mono'].map((name) => ({
    program: `/usr/share/doc/${name}`,
    package: name,
    runners: ['pictures'],
  })),
  { program: 'firefox-esr', package: 'firefox-esr', runners: ['browsers'] },
  { program: 'WebKitWebDriver', package: 'webkit2gtk-driver', runners: ['browsers'] },
  { program: 'xvfb-run', package: 'xvfb', runners: ['browsers'] },
  { program: 'xauth', package: 'xauth', runners: ['browsers'] },
  { program: 'clamd', package: 'clamav-daemon', runners: ['integration', 'e2e'] },
  // An ACME server.
  { program: 'pebble', package: 'pebble', runners: ['integration'] },
  // Backup targets.
  { program: 'smbd', package: 'samba', runners: ['integration'] },
  { program: 'smbclient', package: 'smbclient', runners: ['integration'] },
  { program: 'sshd', package: 'openssh-server', runners: ['integration', 'e2e'] },
  // Directories: OpenLDAP, and Samba as Active Directory.
  { program: 'slapd', package: 'slapd', runners: ['integration', 'e2e'] },
  { program: 'ldapmodify', package: 'ldap-utils', runners: ['integration', 'e2e'] },
  { program: '/usr/share/doc/samba-ad-dc', package: 'samba-ad-dc', runners: ['integration'] },
  { program: '/usr/share/samba/setup/ad-schema', package: 'samba-ad-provision', runners: ['integration'] },
  { program: `${modules}/samba/__init__.py`, package: 'python3-samba', runners: ['integration'] },
  // Devices that raise alarms.
  { program: 'snmptrap', package: 'snmp', runners: ['integration'] },
  { program: 'swaks', package: 'swaks', runners: ['integration'] },
  { program: 'mosquitto_pub', package: 'mosquitto-clients', runners: ['integration'] },
  { program: 'rsyslogd', package: 'rsyslog', runners: ['integration', 'drill'] },
  { program: '/lib/nut/dummy-ups', package: 'nut-server', runners: ['integration'] },
  { program: '/lib/nut/upsmon', package: 'nut-client', runners: ['integration'] },
  // A log server with TLS.
  { program: `${libraries}/rsyslog/lmnsd_gtls.so`, package: 'rsyslog-gnutls', runners: ['integration'] },
  {
    program: 'prometheus-alertmanager',
    package: 'prometheus-alertmanager',
    runners: ['integration', 'drill'],
  },
  // Unlike the package icinga2, it has no service.
  { program: 'icinga2', package: 'icinga2-bin', runners: ['integration'] },
  // Puts an authority among those that Chromium trusts.
  { program: 'certutil', package: 'libnss3-tools', runners: ['e2e'] },
  { program: '/usr/bin/python3', package: 'python3', runners: ['quick', 'unit', 'integration'] },
  // TLS clients.
  { program: 'javac', package: 'default-jdk-headless', runners: ['integration'] },
  { program: 'gcc', package: 'gcc', runners: ['integration'] },
  { program: '/usr/include/stdio.h', package: 'libc6-dev', runners: ['integration'] },
  // What examples/client.py needs.
  { program: `${modules}/websockets/__init__.py`, package: 'python3-websockets', runners: ['integration'] },
  {
    program: `${modules}/cryptography/__init__.py`,
    package: 'python3-cryptography',
    runners: ['integration'],
  },
  { program: 'systemd-socket-activate', package: 'systemd', runners: ['integration'] },
  { program: 'systemd-analyze', package: 'systemd', runners: ['integration'] },
  { program: 'nginx', package: 'nginx-light', runners: ['integration'] },
  { program: 'haproxy', package: 'haproxy', runners: ['integration', 'packages'] },
  { program: 'systemd-nspawn', package: 'systemd-container', runners: ['packages'] },
  { program: 'podman', package: 'podman', runners: ['packages'] },
  // Compose files, and the networks that podman makes of them.
  { program: 'docker-compose', package: 'docker-compose', runners: ['packages'] },
  { program: '/usr/lib/podman/netavark', package: 'netavark', runners: ['packages'] },
  { program: '/usr/lib/podman/aardvark-dns', package: 'aardvark-dns', runners: ['packages'] },
  { program: 'iptables', package: 'iptables', runners: ['packages', 'kubelet'] },
  { program: 'runc', package: 'runc', runners: ['packages', 'kubelet'] },
  { program: 'crun', package: 'crun', runners: ['packages'] },
  // The Kubernetes node of appliance/kubernetes. Only the static busybox can serve as the pause image.
  { program: 'containerd', package: 'containerd', runners: ['kubelet'] },
  { program: '/usr/lib/cni/bridge', package: 'containernetworking-plugins', runners: ['kubelet'] },
  { program: 'conntrack', package: 'conntrack', runners: ['kubelet'] },
  { program: '/usr/share/doc/busybox-static', package: 'busybox-static', runners: ['kubelet'] },
  { program: 'mandoc', package: 'mandoc', runners: ['integration'] },
  { program: 'strip', package: 'binutils', runners: ['image', 'deb', 'oci', 'integration', 'packages'] },
  { program: 'patchelf', package: 'patchelf', runners: ['deb', 'integration', 'packages'] },
  { program: 'mmdebstrap', package: 'mmdebstrap', runners: ['image', 'oci', 'integration', 'packages'] },
  {
    program: 'mksquashfs',
    package: 'squashfs-tools',
    runners: ['image', 'quick', 'unit', 'integration', 'packages', 'vm'],
  },
  { program: 'mkfs.vfat', package: 'dosfstools', runners: ['image', 'vm'] },
  { program: 'mcopy', package: 'mtools', runners: ['image', 'vm'] },
  { program: 'sfdisk', package: 'fdisk', runners: ['image', 'vm'] },
  { program: 'mke2fs', package: 'e2fsprogs', runners: ['image', 'vm'] },
  { program: 'openssl', package: 'openssl', runners: ['image', 'vm'] },
  { program: 'zstd', package: 'zstd', runners: ['integration', 'image'] },
  { program: 'xz', package: 'xz-utils', runners: ['image'] },
  { program: 'rauc', package: 'rauc', runners: ['image', 'packages'] },
  { program: 'grub-mkimage', package: 'grub-common', runners: ['image'] },
  { program: '../lib/grub/i386-pc/boot.img', package: 'grub-pc-bin', runners: ['image'] },
  { program: 'xorriso', package: 'xorriso', runners: ['image'] },
  { program: 'qemu-img', package: 'qemu-utils', runners: ['image', 'vm'] },
  { program: 'qemu-system-x86_64', package: 'qemu-system-x86', runners: ['vm'] },
  { program: 'swtpm', package: 'swtpm', runners: ['vm'] },
  { program: 'swtpm_setup', package: 'swtpm-tools', runners: ['vm'] },
  { program: '../share/OVMF/OVMF_CODE_4M.fd', package: 'ovmf', runners: ['vm'] },
]
/** Daemons stand outside the PATH of people who are not root. */
const systemFolders = ['/usr/local/sbin', '/usr/sbin', '/sbin']

/** Installs the programs that the runners need and the machine lacks: as root, or else through sudo. */
export async function installPrograms(runners) {
  const lacking = programs.filter(
    (entry) => entry.runners.some((runner) => runners.includes(runner)) && !onPath(entry.program),
  )
  const missing = [...new Set(lacking.map((entry) => entry.package))]
  if (missing.length === 0) return
  const byHand = `apt-get install --no-install-recommends ${missing.join(' ')}`
  if (!onPath('apt-get')) throw new StepError(`these tests need Debian's packages: ${missing.join(' ')}`)
  const isRoot = process.getuid() === 0
  if (!isRoot) await authorizeSudo(missing, byHand)
  const apt = (...args) => {
    const [command, ...rest] = [
      ...(isRoot ? [] : ['sudo']),
      'env',
      'DEBIAN_FRONTEND=noninteractive',
      'apt-get',
    ]
    return must(command, [...rest, ...args], {
      advice: `see that apt reaches its mirror, or install by hand: ${byHand}`,
    })
  }
  await step(`Installing ${missing.join(', ')}`, async () => {
    await apt('update', '-q')
    await apt('install', '-qy', '--no-install-recommends', ...missing)
  })
}

/** Lets sudo ask for the password on a line of its own, after the user has seen what it is for. */
async function authorizeSudo(missing, byHand) {
  if (onPath('sudo')) {
    console.log(`These tests need Debian packages, which sudo will install: ${missing.join(', ')}`)
    if ((await run('sudo', ['true'], { show: true })).status === 0) return
  }
  throw new StepError(
    `these tests need more of Debian, and sudo is not available to you. Run as root: ${byHand}`,
  )
}

function onPath(program) {
  if (isAbsolute(program)) return existsSync(program)
  return [...(process.env.PATH ?? '').split(':'), ...systemFolders].some((folder) =>
    existsSync(join(folder || '.', program)),
  )
}
