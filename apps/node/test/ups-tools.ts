/**
 * Debian's Network UPS Tools with the dummy driver, watched by 2 hosts whose logs rsyslog forwards. `nas` is powered by the UPS, and its
 * upsmon is a daemon that calls syslog(3). `desk` only watches, and logs its standard error as systemd does. It needs root, for namespaces.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { freePort } from './free-ports.ts'
import { eventually } from './harness.ts'
import { tempFolder } from './terminal.ts'

export interface UpsTools {
  /** Until then, upsmon cannot reach the UPS. It starts on line power. */
  startDriver(): void
  /** `OL`: on line power. `OB`: on battery. `LB`: low battery. */
  setStatus(status: 'OL' | 'OB' | 'OB LB'): void
  /** The shutdown command of `nas` only creates a file. */
  hasShutDown(): boolean
  /** The number of forwarded lines that match. */
  logged(pattern: RegExp): number
}

/** Gives a host its own /run and /dev/log. `$0` is its folder, which may be in /dev/shm. */
const isolation = `mount -t tmpfs none /run && mkdir /run/nut &&
  for name in null urandom; do touch "$0/dev/$name" && mount --bind /dev/$name "$0/dev/$name"; done &&
  mkdir "$0/dev/shm" && mount --bind /dev/shm "$0/dev/shm" && mount --rbind "$0/dev" /dev`

const hosts = {
  nas: { role: '1 monitor secret primary', supplies: 1, command: '/lib/nut/upsmon && sleep infinity' },
  desk: {
    role: '0 monitor secret secondary',
    supplies: 0,
    command: '/lib/nut/upsmon -F 2>&1 | logger -t nut-monitor -p daemon.info',
  },
}

/** @param syslog the sender's loopback address, and the node's port */
export async function startUpsTools(syslog: { address: string; port: string }): Promise<UpsTools> {
  const folder = tempFolder()
  const port = await freePort()
  const path = (...names: string[]) => join(folder, ...names)
  const write = (name: string, ...lines: string[]) =>
    writeFileSync(path(name), `${lines.join('\n')}\n`, { mode: 0o600 })
  const running: [ChildProcess, Promise<unknown>][] = []
  const start = (program: string, args: string[], settings = folder) => {
    const env = { ...process.env, NUT_CONFPATH: settings, NUT_STATEPATH: folder, NUT_ALTPIDPATH: folder }
    const child = spawn(program, args, { env, stdio: 'ignore' })
    running.push([child, once(child, 'exit')])
  }
  onTestFinished(async () => {
    for (const [child] of running) child.kill('SIGKILL')
    await Promise.all(running.map(([, exited]) => exited))
  })
  const setStatus = (status: string) => {
    write('next.seq', `ups.status: ${status}`)
    renameSync(path('next.seq'), path('rack.seq'))
  }

  setStatus('OL')
  write('forwarded')
  write('ups.conf', 'pollinterval = 1', '[rack]', 'driver = dummy-ups', 'port = rack.seq')
  write('upsd.conf', `LISTEN 127.0.0.1 ${port}`)
  write('upsd.users', '[monitor]', 'password = secret', 'upsmon primary')
  for (const [name, { role, supplies }] of Object.entries(hosts)) {
    mkdirSync(path(name, 'dev'), { recursive: true })
    write(
      `${name}/upsmon.conf`,
      ...[`MONITOR rack@127.0.0.1:${port} ${role}`, `MINSUPPLIES ${supplies}`, 'RUN_AS_USER root'],
      ...['POLLFREQ 1', 'POLLFREQALERT 1', 'HOSTSYNC 1', 'FINALDELAY 0', 'NOCOMMWARNTIME 1'],
      ...[`SHUTDOWNCMD "touch ${path(name, 'shut-down')}"`, `POWERDOWNFLAG ${path(name, 'killpower')}`],
    )
  }
  const names = Object.keys(hosts)
  write(
    'rsyslog.conf',
    'module(load="imuxsock" SysSock.Use="off")',
    ...names.map((name) => `input(type="imuxsock" Socket="${path(name, 'dev/log')}" HostName="${name}")`),
    'if $programname == "upsmon" or $programname == "nut-monitor" then {',
    `action(type="omfwd" target="127.0.0.1" port="${syslog.port}" Address="${syslog.address}")`,
    `action(type="omfile" file="${path('forwarded')}") }`,
  )
  start('/usr/sbin/rsyslogd', ['-n', '-iNONE', '-f', path('rsyslog.conf')])
  start('/lib/nut/upsd', ['-F', '-u', 'root'])
  await eventually('rsyslogd listens', async () => names.every((name) => existsSync(path(name, 'dev/log'))))
  // The end of a PID namespace also ends the daemons in it.
  const namespaces = ['--mount', '--pid', '--kill-child']
  for (const [name, { command }] of Object.entries(hosts))
    start('unshare', [...namespaces, 'sh', '-c', `${isolation} && ${command}`, path(name)], path(name))
  return {
    startDriver: () => start('/lib/nut/dummy-ups', ['-a', 'rack', '-F', '-u', 'root']),
    setStatus,
    hasShutDown: () => existsSync(path('nas', 'shut-down')),
    logged: (pattern) =>
      readFileSync(path('forwarded'), 'utf8')
        .split('\n')
        .filter((line) => pattern.test(line)).length,
  }
}
