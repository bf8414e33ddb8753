const setUp = [
  // Certificates and the audit log record the host name and the addresses.
  'hostname fixture',
  'ip link set lo up',
  // A node that restarts within the same boot trusts the uptime more than the clock. Here each start is a new boot.
  'mount --bind /proc/sys/kernel/random/uuid /proc/sys/kernel/random/boot_id',
  'exec "$@"',
].join(' && ')
const unshare = ['unshare', '--map-root-user', '--net', '--uts', '--mount']

/** The command that runs a script with a neutral host name and only a loopback interface. It ends with this process. */
export const isolated = (script: string, ...args: string[]): [program: string, args: string[]] => [
  'setpriv',
  ['--pdeathsig', 'KILL', ...unshare, 'sh', '-c', setUp, 'sh', process.execPath, script, ...args],
]
