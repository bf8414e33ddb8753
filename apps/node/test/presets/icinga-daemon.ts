/** Debian's Icinga 2 with 1 passive service, and with its packaged mail scripts and notification templates. It keeps to its own folder. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { appendFile } from 'node:fs/promises'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { eventually } from '../harness.ts'
import { tempFolder } from '../terminal.ts'

const states = ['OK', 'WARNING', 'CRITICAL'] as const

export interface Icinga {
  /** Submits check results for a service of the host `freezer`. */
  check(service: 'temp' | 'door', ...results: (typeof states)[number][]): Promise<void>
  /** Runs an external command, such as `DEL_SVC_DOWNTIME;1`. */
  command(line: string): Promise<void>
}

/** @param smtpPort of a node on the loopback address */
export async function startIcinga(smtpPort: string): Promise<Icinga> {
  const folder = tempFolder()
  const path = (...names: string[]) => join(folder, ...names)
  const folders = { DataDir: 'data', LogDir: 'log', CacheDir: 'cache', SpoolDir: 'spool', InitRunDir: 'run' }
  for (const name of [...Object.values(folders), 'bin']) mkdirSync(path(name))
  // The scripts call `mail -s SUBJECT RECIPIENT`.
  const mail = `#!/bin/sh
{ printf 'Subject: %s\\n\\n' "$2"; cat; } | curl -sS --noproxy '*' --crlf -T - --mail-from icinga@plant.example --mail-rcpt "$3" smtp://127.0.0.1:${smtpPort}
`
  writeFileSync(path('bin', 'mail'), mail, { mode: 0o755 })
  const service = (name: string, flaps: boolean) => `object Service "${name}" {
    host_name = "freezer"; check_command = "dummy"; enable_active_checks = false; max_check_attempts = 1; enable_flapping = ${flaps} }`
  const config = [
    'include <itl>',
    ...['commands', 'templates'].map((name) => `include "/etc/icinga2/conf.d/${name}.conf"`),
    'object NotificationComponent "notification" {}',
    `object ExternalCommandListener "command" { command_path = "${path('run', 'command')}" }`,
    'object User "holdfast" { email = "alarms@plant.example" }',
    'object Host "freezer" { check_command = "dummy"; enable_active_checks = false }',
    ...[service('temp', false), service('door', true)],
    `apply Notification "mail" to Service { import "mail-service-notification"; period = ""; users = ["holdfast"]; assign where true }`,
  ]
  writeFileSync(path('icinga2.conf'), config.join('\n'))
  const constants = {
    ...Object.fromEntries(Object.entries(folders).map(([name, each]) => [name, path(each)])),
    RunAsUser: userInfo().username,
    RunAsGroup: execFileSync('id', ['-gn'], { encoding: 'utf8' }).trim(),
  }
  const flags = Object.entries(constants).map(([name, value]) => `-D${name}=${value}`)
  const child = spawn('/usr/sbin/icinga2', ['daemon', '-c', path('icinga2.conf'), ...flags], {
    env: { ...process.env, PATH: `${path('bin')}:${process.env.PATH}` },
    stdio: 'ignore',
    detached: true,
  })
  const exited = once(child, 'exit')
  onTestFinished(async () => {
    // Its worker is a child process.
    if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, 'SIGKILL')
    await exited
  })
  await eventually('Icinga accepts commands', async () => existsSync(path('run', 'command')))

  const command = (line: string) =>
    appendFile(path('run', 'command'), `[${Math.floor(Date.now() / 1000)}] ${line}\n`)
  return {
    command,
    async check(name, ...results) {
      for (const state of results)
        await command(`PROCESS_SERVICE_CHECK_RESULT;freezer;${name};${states.indexOf(state)};Checked`)
    },
  }
}
