import { setTimeout as sleep } from 'node:timers/promises'
import { passes } from '@holdfast/api/client/errors'
import { createSupportBundle, readNodeLog } from '@holdfast/api/client/node-logs'
import {
  type LogLine,
  type LogLineLevel,
  logLimits,
  logLineLevels,
  logLineText,
} from '@holdfast/api/contract/node-logs'
import type { Command } from 'commander'
import { characters, integer, oneOf } from '../arguments.ts'
import { exitCodes } from '../errors.ts'
import { keepText } from '../files.ts'
import { note, print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

const pollMs = 1000
const linesDefault = 100
const linesMax = 1_000_000
const nodeOption = ['--node <name>', 'node name or id; default: the node that answers'] as const

interface NodeFlags extends RemoteFlags {
  node?: string
}

interface LogsFlags extends NodeFlags {
  lines: number
  level?: LogLineLevel
  search?: string
  follow?: boolean
}

export function nodeLogsCommand(): Command {
  return remoteCommand('logs')
    .description("Print a node's log, oldest line first.")
    .option(...nodeOption)
    .option('--lines <count>', 'number of existing lines to print', integer(1, linesMax), linesDefault)
    .option('--level <level>', `minimum level: ${logLineLevels.join(', ')}`, oneOf(logLineLevels))
    .option('--search <text>', 'only lines that contain this text', characters(1, logLimits.searchCharacters))
    .option('--follow', 'keep printing new lines until interrupted')
    .action(logs)
}

export function nodeSupportBundleCommand(): Command {
  return remoteCommand('support-bundle')
    .description(
      "Save a node's versions, settings, status and log to a file, without secrets or message text.",
    )
    .argument('[file]', 'file to create; default: holdfast-support-NODE-TIME.json')
    .option(...nodeOption)
    .action(supportBundle)
}

async function logs(flags: LogsFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { api } = remote
  const show = (lines: LogLine[]): void => {
    for (const line of lines) flags.json ? printJson(line) : print(logLineText(line))
  }
  // A cursor is valid on one node only, and the client may fail over to another between calls.
  const node = flags.node ?? (await api.nodeStatus.get.query({})).status.nodeId
  const filter = { node, level: flags.level, search: flags.search }
  const existing = await readNodeLog(api, filter, flags.lines)
  show(existing.lines)
  if (!flags.follow) return

  process.once('SIGINT', () => process.exit(exitCodes.done))
  let after = existing.newer
  let isReachable = true
  for (;;) {
    try {
      const page = await api.nodeLogs.read.query({ ...filter, after, limit: logLimits.pageLines })
      show(page.lines)
      after = page.newer
      isReachable = true
      if (page.isFull) continue
    } catch (error) {
      if (!passes(error)) throw error
      if (isReachable) note('holdfast: The node does not respond; retrying.')
      isReachable = false
    }
    await sleep(pollMs)
  }
}

async function supportBundle(path: string | undefined, flags: NodeFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const { fileName, text } = await createSupportBundle(remote.api, { node: flags.node })
  const file = path ?? fileName
  await keepText(file, text)
  if (flags.json) printJson({ file })
  else print(`Saved ${file}. It contains user names and network addresses; review it before sharing.`)
}
