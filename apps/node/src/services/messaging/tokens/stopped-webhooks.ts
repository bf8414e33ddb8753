/** Alerts for outgoing webhooks that miss messages because of a change in the facility. Revoking the tokens retires a webhook. */

import { isDeepStrictEqual } from 'node:util'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import { type Incidents, keptFor } from '../../../data/incidents.ts'
import type { NodeValues } from '../../../data/node-values.ts'
import { AlertSet, type Alerts, type Finding } from '../../../platform/alerts.ts'
import type { Clock } from '../../../platform/clock.ts'
import { isMember } from '../../../state/conversation.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { lastIssuedTokens } from '../../../state/newest-token.ts'
import { assignedChannels } from '../../../state/program-channels.ts'
import type { ChannelViews } from '../channels/channel-views.ts'

interface Options {
  directory: Directory
  views: Pick<ChannelViews, 'mark'>
  alerts: Pick<Alerts, 'raise' | 'clear'>
  incidents: Pick<Incidents, 'report' | 'clear'>
  values: Pick<NodeValues, 'read' | 'note'>
  clock: Pick<Clock, 'now'>
}

const valueKey = 'webhooks.channels'
const lostPrefix = 'webhook-backlog-lost:'

/** By channel number: its oldest sequence at the last check that found the program in it, and when the program was removed. */
const channelsSchema = z.record(z.string(), z.object({ floor: z.number(), leftAt: z.number().nullable() }))
const watchedSchema = z.record(z.string(), channelsSchema).catch({})
type Channels = z.infer<typeof channelsSchema>

export class StoppedWebhooks {
  readonly #o: Options
  readonly #raised: AlertSet
  /** By program ID. Every member stores it, so that it also notices the changes that were made while it was down. */
  #watched: Record<string, Channels>

  constructor(options: Options) {
    this.#o = options
    this.#raised = new AlertSet(options.alerts)
    this.#watched = watchedSchema.parse(options.values.read(valueKey)?.value)
  }

  /** Must run between a deletion and the next delivery, whose receipt would hide the gap. */
  check(): void {
    const { directory, incidents, values } = this.#o
    const programs = [...lastIssuedTokens(directory).keys()]
      .flatMap((id) => directory.people.get(id) ?? [])
      .filter(({ pushTo }) => pushTo !== null)
    const watched = Object.fromEntries(programs.map((program) => [program.id, this.#observe(program)]))
    this.#raised.replace(programs.flatMap((program) => stopped(program, watched[program.id] ?? {})))
    incidents.clear(
      (code) => code.startsWith(lostPrefix) && !programs.some(({ name }) => code === lostPrefix + name),
    )
    if (!isDeepStrictEqual(watched, this.#watched)) values.note(valueKey, watched)
    this.#watched = watched
  }

  #observe(program: PersonRecord): Channels {
    const { id, no: personNo, name } = program
    const { directory, views, clock, incidents } = this.#o
    const now = clock.now()
    const previous = this.#watched[id] ?? {}
    const channels: Channels = {}
    for (const [no, { floor, leftAt }] of Object.entries(previous)) {
      // A membership without an assignment has its own alert.
      if (isMember(directory.channelsByNo.get(Number(no)), personNo)) continue
      if (Math.abs(now - (leftAt ?? now)) < keptFor.day) channels[no] = { floor, leftAt: leftAt ?? now }
    }
    for (const { no, floor } of assignedChannels(directory, program)) {
      channels[no] = { floor, leftAt: null }
      const next = (views.mark(no, personNo)?.delivered ?? 0) + 1
      if (floor > Math.max(next, previous[no]?.floor ?? floor))
        incidents.report({
          level: 'alert',
          code: `${lostPrefix}${name}`,
          message: msg`Retention deleted messages before the outgoing webhook ${name} had delivered them. Repair the webhook, or lengthen the channel's retention.`,
          keepMs: keptFor.day,
        })
    }
    return channels
  }
}

function stopped({ name, status }: PersonRecord, channels: Channels): Finding[] {
  const all = Object.values(channels)
  const left = all.filter(({ leftAt }) => leftAt !== null).length
  const finding = (message: NodeText): Finding => ({
    level: 'alert',
    code: `webhook-stopped:${name}`,
    message,
  })
  if (status !== 'active')
    return [
      finding(
        msg`The outgoing webhook ${name} has stopped, because its program is suspended. Resume it, or revoke its token if it is obsolete.`,
      ),
    ]
  if (left === all.length)
    return [
      finding(
        msg`The outgoing webhook ${name} has stopped, because it is in no channel. Add it to one, or revoke its token if it is obsolete.`,
      ),
    ]
  return left > 0
    ? [
        finding(
          msg`The outgoing webhook ${name} was removed from ${left} of its channels. Add it again, or revoke its token if it is obsolete.`,
        ),
      ]
    : []
}
