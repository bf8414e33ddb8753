/**
 * Handles entries that a majority continued without (DESIGN.md, "A member that lost its Raft log"). The node that had them returns the
 * messages to their senders as undelivered (`undelivered.ts`), and reports the loss. The cluster then starts a new timeline, so that
 * clients that received the entries rewind to the last common one, and every node raises an alert.
 */

import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../data/authority.ts'
import { readLeftEntries, removeLeftEntries } from '../../data/left-messages.ts'
import type { Part } from '../../data/part.ts'
import { fileSteps } from '../../peer/file-steps.ts'
import { Job } from '../../platform/jobs/job.ts'
import { randomToken } from '../../platform/random.ts'
import { leftOutAction } from '../../state/apply/cluster.ts'
import { systemActor } from '../../state/commands.ts'
import { channelValue } from '../../state/concealed-names.ts'

/** The alert stays raised long enough to be seen after a weekend. */
const alertMs = 7 * 86_400_000
const alertCode = 'entries-left-out'
const againMs = 2000
/** Channels named in the alert. */
const namedChannels = 5

interface LeftOutDetail {
  name: string
  channels: { id: string; from: number; to: number }[]
}

export class LeftOut implements Part {
  readonly name = 'left-out'
  readonly committed = { branch: () => this.#alert() }
  readonly jobs = [new Job({ name: 'lost-entry-report', everyMs: againMs, run: () => this.#tell() })]
  readonly #core: Authority
  #isPending = false

  constructor(core: Authority) {
    this.#core = core
  }

  start(): void {
    this.#alert()
    this.#isPending = Object.keys(readLeftEntries(this.#core.folder.path)).length > 0
  }

  /** Reports the lost entries that this node has recorded, once the log is writable. */
  async #tell(): Promise<void> {
    const { folder, proposer } = this.#core
    if (!this.#isPending) return
    const node = folder.identity.nodeId
    const lost = readLeftEntries(folder.path)
    await proposer.propose('cluster.leftOut', systemActor, { id: `f-${randomToken(6)}`, node, lost })
    await removeLeftEntries(folder.path, fileSteps)
    this.#isPending = false
  }

  #alert(): void {
    const { alerts, clock, db } = this.#core
    const newest = db
      .prepare('SELECT at, event FROM audit_event WHERE action = ? ORDER BY seq DESC LIMIT 1')
      .get(leftOutAction) as { at: number; event: string } | undefined
    if (newest === undefined || newest.at + alertMs < clock.now()) return
    const { detail } = JSON.parse(newest.event) as { detail: LeftOutDetail }
    alerts.raise('alert', alertCode, this.#text(detail))
  }

  #text({ name, channels }: LeftOutDetail): NodeText {
    const { directory } = this.#core
    // Direct channels are only counted, because their participants are private.
    const named = channels.flatMap(({ id, from, to }) => {
      const channel = directory.channels.get(id)
      return channel?.name ? [msg`${channelValue(channel)} ${from} to ${to}`] : []
    })
    const others = channels.length - Math.min(named.length, namedChannels)
    const list = [
      ...named.slice(0, namedChannels),
      ...(others > 0 ? [msg`messages in ${others} more channels`] : []),
    ]
    return msg`The cluster continued without messages that only ${name} held: ${joinTexts(list, ', ')}. Their senders are asked whether to post them again.`
  }
}
