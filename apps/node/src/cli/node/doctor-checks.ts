/** What can be wrong with a machine that runs a node, and how to fix it. The checks change nothing. */
import { readFile } from 'node:fs/promises'
import { request } from 'node:https'
import { createServer } from 'node:net'
import { limits } from '@holdfast/api/contract/limits'
import { configSchema, variableName } from '../../config/config.ts'
import { readEnvironment } from '../../config/env.ts'
import { ConfigError } from '../../config/errors.ts'
import { loadConfig } from '../../config/load-config.ts'
import {
  announcedAddresses,
  decideInterfaces,
  readInterfaces,
} from '../../services/network/discovery/interfaces.ts'
import { UsageError } from '../errors.ts'
import { checkData } from './doctor-data.ts'
import { type Finding, ok, warning, wrong } from './doctor-finding.ts'
import { checkMember } from './doctor-member.ts'
import { checkNode } from './doctor-node.ts'

/** Older than this program: a clock before it cannot be right. */
const earliest = Date.UTC(2026, 0, 1)
/** Descriptors beside those of clients: databases, logs, discovery. */
const ownDescriptors = 200
const answerTimeoutMs = 3000

interface DoctorOptions {
  data?: string | undefined
  port?: string | undefined
}

/** Looks at the machine, and at a data folder when one is named. */
export async function* diagnose(options: DoctorOptions): AsyncGenerator<Finding> {
  const settings = await settingsOf(options)
  yield checkClock()
  yield* checkTimeServer()
  yield await checkDescriptors()
  if ('port' in settings) yield await checkPort(settings.port)
  else yield settings
  yield checkInterfaces()
  if (options.data === undefined) return
  yield* checkData(options.data)
  yield* checkMember(options.data)
  if ('port' in settings) yield* checkNode(options.data, settings.port)
}

/** The port that the node has by its flags, its variables and its settings file; or what is wrong with them. */
async function settingsOf({ data, port }: DoctorOptions): Promise<{ port: number } | Finding> {
  const given = configSchema.shape.port.safeParse(port === undefined ? undefined : Number(port))
  if (!given.success) throw new UsageError(`"${port}" is not a valid port. Enter a number from 0 to 65535.`)
  const { holdfast: variables } = readEnvironment()
  // Without a folder there is no settings file; the name is only needed.
  const dataDir = data ?? variables[variableName('dataDir')] ?? 'none'
  try {
    return await loadConfig({
      flags: { dataDir, ...(port !== undefined && { port: given.data }) },
      variables,
    })
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return wrong('settings', error.message, 'Correct the setting. The node cannot start until you do.')
  }
}

function checkClock(): Finding {
  const now = new Date()
  if (now.getTime() >= earliest) return ok('clock', `The time is ${now.toISOString()}.`)
  return wrong(
    'clock',
    `The time is ${now.toISOString()}, which is before this program was released.`,
    'Set the clock, for example: timedatectl set-time "2026-11-23 12:00". Certificates and message times depend on it.',
  )
}

async function* checkTimeServer(): AsyncGenerator<Finding> {
  const { timeServerState } = await import('../../machine/machine-clock.ts')
  const { runTool } = await import('../../machine/tools.ts')
  const state = await timeServerState(runTool, Date.now())
  if (state === 'reached') yield ok('time server', "This machine's clock is synchronised with a time server.")
  // A program that follows time servers runs on most machines, and has none to follow in a place without internet.
  if (state !== 'not-reached') return
  const { savedTimeServers } = await import('../../machine/network/saved-network.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const servers = savedTimeServers(appliancePaths())
  yield servers.length === 0
    ? ok('time server', 'No time server responds, so the clock may drift. Check it regularly.')
    : warning(
        'time server',
        `None of the configured time servers responds: ${servers.join(', ')}.`,
        'Check their addresses, and that the network allows 123/udp to them.',
      )
}

/** Every client needs a descriptor; the kernel's default of 1024 is reached long before the processor is busy. */
async function checkDescriptors(): Promise<Finding> {
  const check = 'open files'
  let text: string
  try {
    text = await readFile('/proc/self/limits', 'utf8')
  } catch {
    return warning(
      check,
      'The limit cannot be read on this system.',
      'Make sure that a process may open 20,000 files.',
    )
  }
  // Node raises the soft limit to the hard one by itself.
  const hard = /^Max open files\s+\S+\s+(\S+)/m.exec(text)?.[1]
  const most = hard === 'unlimited' ? Number.POSITIVE_INFINITY : Number(hard)
  const found = `A process may open ${hard ?? 'an unknown number of'} files.`
  if (most >= limits.connections + ownDescriptors) return ok(check, found)
  return warning(
    check,
    `${found} A node with ${limits.connections} clients needs more.`,
    `Raise the limit: LimitNOFILE=${limits.connections + 1000} in the systemd unit, or ulimit -Hn.`,
  )
}

async function checkPort(port: number): Promise<Finding> {
  const check = `port ${port}/tcp`
  const taken = await listenError(port)
  if (taken === null) return ok(check, 'The port is free.')
  if (taken === 'EACCES')
    return wrong(
      check,
      'This user has no permission to listen on this port.',
      `Choose a port above 1023, or allow it: sysctl net.ipv4.ip_unprivileged_port_start=${port}`,
    )
  if (taken !== 'EADDRINUSE')
    return wrong(
      check,
      `Cannot listen on this port (${taken}).`,
      'Make sure that the network of this machine is up.',
    )
  const facility = await askHoldfast(port)
  if (facility !== null)
    return ok(check, `A Holdfast node${facility === '' ? '' : ` of ${facility}`} is listening on this port.`)
  return wrong(
    check,
    'The port is in use by a process that does not respond as a Holdfast node.',
    `If the node has just started, wait a moment and check again. Otherwise, find the process with: ss -ltnp 'sport = :${port}'. Stop it, or give the node another port with --port.`,
  )
}

/** Why listening fails; null when it does not. */
function listenError(port: number): Promise<string | null> {
  return new Promise((resolve) => {
    const server = createServer()
    server.on('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message))
    server.listen({ port, exclusive: true }, () => server.close(() => resolve(null)))
  })
}

/** The facility of the node on this port; null when what answers is none. Nothing secret is sent, so no CA is needed. */
function askHoldfast(port: number): Promise<string | null> {
  return new Promise((resolve) => {
    const asked = request(
      {
        host: 'localhost',
        port,
        path: '/.well-known/holdfast',
        rejectUnauthorized: false,
        timeout: answerTimeoutMs,
      },
      (answer) => {
        const chunks: Buffer[] = []
        answer.on('data', (chunk: Buffer) => chunks.push(chunk))
        answer.on('error', () => resolve(null))
        answer.on('end', () => resolve(facilityIn(Buffer.concat(chunks).toString())))
      },
    )
    asked.on('timeout', () => asked.destroy())
    asked.on('error', () => resolve(null))
    asked.on('close', () => resolve(null))
    asked.end()
  })
}

function facilityIn(text: string): string | null {
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value !== 'object' || value === null || !('holdfast' in value)) return null
    return 'facility' in value && typeof value.facility === 'string' ? value.facility : ''
  } catch {
    return null
  }
}

function checkInterfaces(): Finding {
  const check = 'discovery'
  const { table, otherNames } = readInterfaces()
  const decisions = decideInterfaces(table, 'lan', otherNames)
  const lan = decisions.filter((decision) => decision.announced)
  if (lan.length > 0)
    return ok(
      check,
      `Clients on the LAN can discover a node on this machine through ${lan.map((each) => `${each.name} (${announcedAddresses(each).join(' ')})`).join(', ')}.`,
    )
  const why = decisions.map((each) => ` ${each.name}: ${each.reason}`).join('')
  return warning(
    check,
    `No interface is treated as part of the LAN.${why || ' The machine has no network interfaces.'}`,
    'Connect the machine to the network, or select the interfaces on the node’s Discovery tab. Clients can also enter the address manually.',
  )
}
