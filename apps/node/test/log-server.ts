/** A log server for tests: certificates from openssl, and Debian's rsyslogd with the manual's configuration. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { onTestFinished } from 'vitest'
import { freePort } from './free-ports.ts'
import { eventually } from './harness.ts'
import { repoRoot } from './source-files.ts'
import { tempFolder } from './terminal.ts'

/** A new CA and its certificate for `localhost`. @param days negative for an expired certificate */
export function serverCertificate(days = 1) {
  const folder = tempFolder()
  const openssl = (args: string) => execFileSync('openssl', args.split(' '), { cwd: folder, stdio: 'pipe' })
  const newKey = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
  openssl(`req -x509 ${newKey} -keyout ca.key -out ca.pem -subj /CN=Site-CA`)
  openssl(`req ${newKey} -keyout server.key -out csr -subj /CN=logs -addext subjectAltName=DNS:localhost`)
  openssl(`x509 -req -in csr -CA ca.pem -CAkey ca.key -copy_extensions copy -days ${days} -out server.pem`)
  const read = (name: string) => readFileSync(join(folder, name), 'utf8')
  return {
    folder,
    caFile: join(folder, 'ca.pem'),
    ca: read('ca.pem'),
    cert: read('server.pem'),
    key: read('server.key'),
  }
}

const isListening = (port: number) =>
  new Promise<boolean>((resolve) => {
    const socket = connect(port, '127.0.0.1', () => {
      socket.destroy()
      resolve(true)
    }).on('error', () => resolve(false))
  })

export async function startRsyslog(days = 1) {
  const { folder, ca, caFile } = serverCertificate(days)
  const port = await freePort()
  const manual = readFileSync(join(repoRoot, 'docs/operating/audit-forwarding.md'), 'utf8')
  const config = (/```text\n(global\([^`]+)```/.exec(manual)?.[1] ?? '')
    .replaceAll(/\/etc\/rsyslog\.d|\/var\/log/g, folder)
    .replace('port="6514"', `address="127.0.0.1" port="${port}"`)
    .replace(
      'action(type="mmpstrucdata")',
      (parse) => `${parse} action(type="omfile" file="${folder}/parsed" template="parsed")`,
    )
  const template = 'template(name="parsed" type="string" string="%$!rfc5424-sd!holdfast@32473%\\n")'
  writeFileSync(join(folder, 'rsyslog.conf'), `${template}\n${config}`)
  let child: ChildProcess
  let exited: Promise<unknown>
  const start = async () => {
    child = spawn('/usr/sbin/rsyslogd', ['-n', '-iNONE', '-f', join(folder, 'rsyslog.conf')], {
      stdio: 'ignore',
    })
    exited = once(child, 'exit')
    await eventually('rsyslogd listens', () => isListening(port))
  }
  const kill = async () => {
    child.kill('SIGKILL')
    await exited
  }
  const lines = (name: string) =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8').split('\n').slice(0, -1) : []
  onTestFinished(kill)
  await start()
  return {
    server: { host: 'localhost', port, ca },
    caFile,
    start,
    kill,
    /** Hash and text of each received event, with duplicates. */
    lines: () => lines('holdfast-audit.log'),
    /** The structured data, as rsyslog parsed it. */
    parsed: () => lines('parsed').map((line) => JSON.parse(line) as Record<string, string>),
  }
}

export const caughtUp = (api: Api) =>
  eventually('the backlog is empty', async () => {
    const status = await api.auditForwarding.status.query()
    return status.backlog === 0 && status
  })

/** The lines that the log server should have. */
export const exported = async (api: Api, fromSeq: number, toSeq: number) =>
  (await api.audit.export.query({ fromSeq, limit: toSeq - fromSeq + 1 })).lines.trimEnd().split('\n')
