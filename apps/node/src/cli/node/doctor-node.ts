/** What the node says of itself: it knows of faults that nothing on the disk shows, such as a lost majority. */
import { join, resolve } from 'node:path'
import type { Alert } from '@holdfast/api/contract/overview'
import { keptHolds } from '../../data/holds.ts'
import { NodeValues } from '../../data/node-values.ts'
import { systemClock } from '../../platform/clock.ts'
import { TrustFileError } from '../../trust/errors.ts'
import { isRelayFolder } from '../../trust/own-node.ts'
import { callAsRoot, isRunning } from '../as-root.ts'
import { readNodeDb } from './doctor-data.ts'
import { type Finding, ok, warning } from './doctor-finding.ts'

const check = 'node'
/** Of these the doctor has found out more by itself. */
const foundHere = new Set(['disk', 'address', 'state-went-back'])
const levels = { alert: 'wrong', warning: 'warning', info: 'ok' } as const

export async function* checkNode(folder: string, port: number): AsyncGenerator<Finding> {
  const dataDir = resolve(folder)
  // A folder that cannot be locked is a finding of its own.
  if (await isRunning(dataDir).catch(() => false))
    yield* (isRelayFolder(dataDir) ? askThroughRelay : askRunning)(dataDir, port)
  else
    for (const reason of Object.values(
      readNodeDb(join(dataDir, 'node.db'), (db) => keptHolds(new NodeValues(db, systemClock))) ?? {},
    ))
      yield { check, level: 'wrong', found: `The node is read-only. ${reason}`, mend: null }
}

/** A relay answers nothing by itself. */
async function* askThroughRelay(dataDir: string, port: number): AsyncGenerator<Finding> {
  const { LocalNode } = await import('../../machine/local-node.ts')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const answer = await new LocalNode({ ...appliancePaths(), node: dataDir }, port).readiness()
  yield answer.ready
    ? ok(check, 'This node is a relay, and a core node is reachable through it.')
    : {
        check,
        level: 'wrong',
        found: `This node is a relay, but no ready core node is reachable through port ${port} (${answer.reason}).`,
        mend: 'Check the core nodes, the link and any firewall between them. Run holdfast edge paths on the core to print the firewall rules.',
      }
}

async function* askRunning(dataDir: string, port: number): AsyncGenerator<Finding> {
  const { LocalNodeError } = await import('../../machine/local-node.ts')
  let alerts: Alert[]
  try {
    alerts = await callAsRoot<Alert[]>({ dataDir, port: String(port) }, 'local.alerts', {})
  } catch (error) {
    const { message, cause } = error as Error
    // Who may not write into the folder was told so.
    if (error instanceof TrustFileError) return
    if (cause instanceof LocalNodeError)
      yield { check, level: 'wrong', found: `The node is not serving clients. ${message}`, mend: null }
    else
      yield warning(
        check,
        `The node is running but not responding on port ${port}.`,
        'If it has just started, wait a moment. Otherwise, specify its port with --port or check its log.',
      )
    return
  }
  const news = alerts.filter(({ code }) => !foundHere.has(code))
  if (news.length === 0) yield ok(check, 'The node reports no problems.')
  for (const { level, message } of news) yield { check, level: levels[level], found: message, mend: null }
}
