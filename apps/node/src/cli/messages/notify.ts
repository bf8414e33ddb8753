import { setPreferences } from '@holdfast/api/client/preferences'
import { type NotifyLevel, notifyLevels, withQueuedPreferences } from '@holdfast/api/contract/preferences'
import type { Command } from 'commander'
import { oneOf } from '../arguments.ts'
import { print, printJson } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'
import { changeTimeoutMs, channelId, demandStore, queuedText } from './conversation.ts'
import { WaitingEntries } from './waiting-entries.ts'

export function notifyCommand(): Command {
  return remoteCommand('notify')
    .description(
      'Show or set your notification level for a channel. Urgent messages and alarms notify at every level.',
    )
    .argument('<channel>', 'channel name or id, or @name for a direct conversation')
    .argument('[level]', notifyLevels.join(', '), oneOf(notifyLevels))
    .action(notify)
}

const meanings: Record<NotifyLevel, string> = {
  all: 'All messages notify you',
  mentions: 'Only mentions and urgent messages notify you',
  none: 'Only urgent messages notify you',
}

async function notify(reference: string, level: NotifyLevel | undefined, flags: RemoteFlags): Promise<void> {
  await using remote = await openRemote(flags)
  const waiting = new WaitingEntries()
  const client = await remote.connect({ follow: () => false }, (opened) => waiting.hear(opened))
  const channel = await channelId(client, remote.api, reference)
  if (level === undefined) {
    const stored = client.channels.get(channel)?.preferences
    const { notify = 'all' } = withQueuedPreferences(stored, waiting.of(channel))
    return flags.json ? printJson({ channel, level: notify }) : print(notify)
  }
  demandStore(client)
  const signal = AbortSignal.timeout(changeTimeoutMs)
  const queued = await setPreferences(client, channel, { notify: level }, { signal })
  if (flags.json) return printJson({ channel, level, ...(queued && { pending: true }) })
  print(`${meanings[level]} in ${reference}.`)
  if (queued) print(queuedText)
}
