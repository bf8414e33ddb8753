/** Saves a channel's escalation steps and alarm templates, and prepares every target, so that a site can escalate during an outage. */

import { hash } from 'node:crypto'
import type { AlarmPolicySet, AlarmTemplate, EscalationStep } from '@holdfast/api/contract/alarm-policy'
import {
  demandPolicyManager,
  newAlarmSender,
  pauseOf,
  type StoredStep,
  type TargetAuthor,
} from '../alarm-policy.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { admit, may } from '../conversation.ts'
import { directChannelId } from '../direct-pairs.ts'
import type { ChannelRecord, PersonRecord } from '../directory.ts'
import { facilitySettings } from '../facility-settings.ts'
import type { Setting } from '../settings/table.ts'
import { storeSetting } from '../store-setting.ts'
import { actsByRole } from './access-notices.ts'
import { openPair } from './channels.ts'
import { announceRecipients, announceRemovedTargets, announceTarget } from './escalation-notices.ts'
import { insertPerson, personOf } from './people.ts'

interface PolicyPayload
  extends Pick<AlarmPolicySet, 'ringFirst' | 'repeat' | 'clearWithinMs' | 'allowsShelving'> {
  channel: string
  version?: number | undefined
  /** With IDs. */
  steps?: EscalationStep[] | undefined
  templates?: AlarmTemplate[] | undefined
  /** Used if the program does not exist yet. */
  newSender: { id: string; name: string }
}

interface Saving {
  applying: Applying
  actor: Actor
  sender: PersonRecord
  /** IDs of the people and channels that the policy names already. They may stay even if the actor could not add them. */
  kept: ReadonlySet<string>
}

/** The program has no token and no address, so only nodes post in its name, and it cannot read. */
export function ensureSender(applying: Applying, { id, name }: PolicyPayload['newSender'], actor: Actor) {
  const known = applying.directory.people.get(applying.directory.settings.get('alarms.sender') ?? '')
  if (known?.status === 'suspended')
    refuse('forbidden', `The program ${known.name}, which posts escalations, is suspended. Resume it first.`)
  if (known?.status === 'active') return known
  const account = { name, displayName: 'Holdfast alarms', role: 'member', kind: 'service' } as const
  insertPerson(applying, { ...account, id, passwordHash: null, mustChange: false })
  applying.run("UPDATE person SET can = 'post', networks = '' WHERE id = ?", id)
  applying.changed('person', id)
  applying.audit(actor, { action: 'person.added', target: id, detail: account })
  storeSetting(applying, 'alarms.sender', id)
  return personOf(applying, id)
}

/** The program that reopens and announces alarms, which is created at its first use. */
export function alarmSender(applying: Applying, actor: Actor, seed = ''): PersonRecord {
  const { directory, at } = applying
  const id = `p_${hash('sha256', `${seed} ${at}`).slice(0, 20)}`
  return (
    directory.people.get(directory.settings.get('alarms.sender') ?? '') ??
    ensureSender(applying, newAlarmSender(directory, id), actor)
  )
}

const createSender: Handler<Record<string, never>> = (applying, _, actor) => void alarmSender(applying, actor)

/** @returns the ID of the person's direct conversation with the sender */
function preparePerson({ applying, actor, sender, kept }: Saving, id: string): string {
  const { directory } = applying
  if (directory.people.get(id)?.status === 'erased')
    refuse('not-found', 'An escalation step names an erased person. Remove that person from the step.')
  const person = personOf(applying, id)
  if (person.kind !== 'person')
    refuse('bad-request', `${person.name} is a program and cannot acknowledge an alarm.`)
  if (person.status === 'suspended' && !kept.has(id))
    refuse('conflict', `${person.name} is suspended and cannot be added to an escalation step.`)
  const retentionDays = facilitySettings(directory).defaultRetentionDays
  const pair = { id: directChannelId(sender.id, id), retentionDays }
  return openPair(applying, { ...pair, people: [sender.id, id] }, actor) as string
}

/** Lets the sender post in a channel in which the actor may post. */
function prepareChannel({ applying, actor, sender, kept }: Saving, id: string): string {
  const { directory } = applying
  const [known, by] = [directory.channels.get(id), personOf(applying, actor.id)]
  if (known !== undefined && kept.has(id) && !may('send', known, by)) return id
  const { channel } = admit('send', known, by)
  if (channel.kind === 'direct') refuse('bad-request', 'Name the people instead of a direct conversation.')
  if (may('send', channel, sender)) return id
  applying.run(
    'INSERT INTO channel_member (channelId, personId, role, addedAt) VALUES (?, ?, ?, ?) ON CONFLICT (channelId, personId) DO UPDATE SET role = excluded.role',
    id,
    sender.id,
    channel.kind === 'announcement' ? 'poster' : 'member',
    applying.at,
  )
  applying.changed('channel', id, [sender.id])
  const detail = { name: channel.name, members: [sender.id], groups: [] }
  applying.audit(actor, { action: 'channel.members-added', target: id, detail })
  return id
}

function prepareStep(saving: Saving, step: EscalationStep, index: number): StoredStep {
  const [people, channels] = [[...new Set(step.people)], [...new Set(step.channels)]]
  const targets = [
    ...people.map((id) => preparePerson(saving, id)),
    ...channels.map((id) => prepareChannel(saving, id)),
  ]
  return {
    afterMs: index === 0 ? 0 : step.afterMs,
    people,
    channels,
    targets,
    ...(step.roles && { roles: step.roles }),
  }
}

/** Records the author of each target, and announces the targets that are new, removed or have changed hands. */
function authorize(
  applying: Applying,
  channel: ChannelRecord,
  steps: readonly StoredStep[],
  by: PersonRecord,
) {
  const { directory } = applying
  const before = directory.settings.get(`alarms.policy.${channel.id}`)
  const known = new Set(before.steps.flatMap(({ people, channels }) => [...people, ...channels]))
  const from = channel.members.get(by.no)?.from ?? 1
  const own: TargetAuthor = actsByRole({ channel, person: by }) ? { from, byRole: by.id } : { from }
  const authors: Record<string, TargetAuthor> = {}
  const announced = new Set<string>()
  const newChannels = new Set<ChannelRecord>()
  for (const id of steps.flatMap(({ people, channels }) => [...people, ...channels])) {
    const previous = before.authors?.[id]
    const target = directory.channels.get(id)
    const mayTakeOver = target === undefined || may('send', target, by)
    const isResumed = mayTakeOver && known.has(id) && pauseOf(directory, channel.id, id) !== null
    const isLasting = known.has(id) && previous?.byRole === undefined && !isResumed
    const authorId = mayTakeOver && !(isLasting && previous?.by) ? by.id : previous?.by
    const access: TargetAuthor = isLasting ? { from: Math.min(from, previous?.from ?? 1) } : own
    authors[id] = { ...access, ...(authorId !== undefined && { by: authorId }) }
    if (previous === undefined || previous.byRole !== access.byRole || isResumed) announced.add(id)
    if (target?.kind === 'announcement' && id !== channel.id && (!known.has(id) || isResumed))
      newChannels.add(target)
  }
  const removed = [...known].filter((id) => authors[id] === undefined)
  announceRemovedTargets(applying, { source: channel, ids: removed, by })
  for (const target of newChannels) announceTarget(applying, { target, source: channel, by })
  announceRecipients(applying, channel.id, {
    by,
    people: steps.flatMap(({ people }) => people).filter((id) => announced.has(id)),
    channels: steps.flatMap(({ channels }) => channels).filter((id) => announced.has(id)),
  })
  return authors
}

type Rules = Pick<Setting<'alarms.policy.'>, 'ringFirst' | 'repeat' | 'clearing'>

function changeRules(applying: Applying, before: Rules, p: PolicyPayload, actor: Actor): Rules {
  if (p.ringFirst === undefined && p.repeat === undefined && p.clearWithinMs === undefined) return before
  const {
    ringFirst = before.ringFirst ?? [],
    repeat = before.repeat ?? null,
    clearWithinMs = before.clearing?.withinMs ?? null,
  } = p
  if (p.clearWithinMs) ensureSender(applying, p.newSender, actor)
  const detail = { name: applying.directory.channels.get(p.channel)?.name, ringFirst, repeat, clearWithinMs }
  applying.audit(actor, { action: 'channel.alarm-rules-changed', target: p.channel, detail })
  const since = before.clearing?.since ?? applying.at
  return { ringFirst, repeat, clearing: clearWithinMs === null ? null : { withinMs: clearWithinMs, since } }
}

const setPolicy: Handler<PolicyPayload> = (applying, p, actor) => {
  const { directory } = applying
  const channel = demandPolicyManager(directory.channels.get(p.channel), directory.people.get(actor.id))
  if (p.version !== undefined && p.version !== directory.settings.version(`alarms.policy.${channel.id}`))
    refuse('conflict', 'Someone else changed the alarm settings; reload them and try again.')
  let { senderId, steps, templates, authors, forbidsShelving, ...rules } = directory.settings.get(
    `alarms.policy.${channel.id}`,
  )
  if (p.steps !== undefined) {
    const kept = new Set(steps.flatMap(({ people, channels }) => [...people, ...channels]))
    const sender = p.steps.length === 0 ? null : ensureSender(applying, p.newSender, actor)
    senderId = sender?.id ?? null
    steps = sender ? p.steps.map((step, i) => prepareStep({ applying, actor, sender, kept }, step, i)) : []
    const named = steps.map(({ targets: _, ...step }) => step)
    const detail = { name: channel.name, steps: named }
    applying.audit(actor, { action: 'channel.escalation-changed', target: channel.id, detail })
    authors = authorize(applying, channel, steps, personOf(applying, actor.id))
  }
  if (p.templates !== undefined) {
    templates = p.templates
    // Like the text of a message, the text of a template stays out of the audit log.
    const detail = { name: channel.name, templates: templates.map(({ text: _, ...facts }) => facts) }
    applying.audit(actor, { action: 'channel.templates-changed', target: channel.id, detail })
  }
  if (p.allowsShelving !== undefined) {
    forbidsShelving = p.allowsShelving ? undefined : true
    const detail = { name: channel.name, allowsShelving: p.allowsShelving }
    applying.audit(actor, { action: 'channel.shelving-changed', target: channel.id, detail })
  }
  storeSetting(applying, `alarms.policy.${channel.id}`, {
    ...(forbidsShelving && { forbidsShelving }),
    senderId,
    steps,
    templates,
    ...(authors && { authors }),
    ...changeRules(applying, rules, p, actor),
  })
}

export const alarmPolicyHandlers = {
  'alarm.createSender': { apply: createSender, by: 'node' },
  'alarmPolicy.set': { apply: setPolicy, by: 'person' },
} satisfies Handlers
