/** A channel's escalation steps and alarm templates: inputs, and the service behind the procedures. */

import * as z from 'zod'
import type { AckRequest } from './alarm-state.ts'
import { type Caller, reference } from './calls.ts'
import { dutyName } from './duty.ts'
import { dutyLimits } from './duty-limits.ts'
import { limits } from './limits.ts'
import { lineSchema, type Priority, priorities } from './names.ts'
import { ackRequestSchema } from './operations.ts'

export const alarmPolicyLimits = {
  steps: 3,
  /** People and channels of one step, together. */
  stepTargets: 20,
  minStepDelayMs: 1000,
  repeats: 9,
  templates: 10,
  templateNameLength: 60,
  templateTextLength: 1000,
} as const

export interface AlarmTemplate {
  name: string
  text: string
  ack: AckRequest
  priority: Priority
}

export const alarmTemplate = z.object({
  name: lineSchema(alarmPolicyLimits.templateNameLength).refine((name) => name !== '', 'Enter a name.'),
  text: z.string().trim().min(1).max(alarmPolicyLimits.templateTextLength),
  ack: ackRequestSchema,
  priority: z.enum(priorities).default('urgent'),
})

const targets = z.array(reference).max(alarmPolicyLimits.stepTargets).default([])

export const escalationStep = z
  .object({
    /** The delay after the previous step. Step 1 is due at the alarm's deadline, so its delay is stored as 0. */
    afterMs: z.int().min(0).max(limits.ackDeadlineMs).default(0),
    people: targets,
    channels: targets,
    /** Duty roles. The copy is posted in the role's channel, where it rings the holder first. */
    roles: z.array(dutyName).max(alarmPolicyLimits.stepTargets).optional(),
  })
  .refine(
    ({ people, channels, roles = [] }) => people.length + channels.length + roles.length > 0,
    'An escalation step needs at least 1 person or channel.',
  )
  .refine(
    ({ people, channels, roles = [] }) =>
      people.length + channels.length + roles.length <= alarmPolicyLimits.stepTargets,
    `An escalation step can have at most ${alarmPolicyLimits.stepTargets} people and channels.`,
  )
export type EscalationStep = z.infer<typeof escalationStep>

const delayMs = z.int().min(alarmPolicyLimits.minStepDelayMs).max(limits.ackDeadlineMs)

/** The steps start again `afterMs` after the last one, up to `times` times. */
export const escalationRepeat = z.object({
  times: z.int().min(1).max(alarmPolicyLimits.repeats),
  afterMs: delayMs,
})
export type EscalationRepeat = z.infer<typeof escalationRepeat>

export const alarmPolicyGet = z.object({ channel: reference })

/** A field that is present replaces the stored one. */
export const alarmPolicySet = z.object({
  channel: reference,
  /** The version that the change is based on; the call fails with `conflict` if it is outdated. */
  version: z.int().min(0).optional(),
  /** The duty roles whose holders an alarm for anyone rings first. */
  ringFirst: z.array(dutyName).max(dutyLimits.ringFirst).optional(),
  repeat: escalationRepeat.nullable().optional(),
  /** An alarm for anyone rings again if it is not cleared within this time after it was taken; null: never. */
  clearWithinMs: delayMs.nullable().optional(),
  /** Whether members who are not managers may shelve a fault. */
  allowsShelving: z.boolean().optional(),
  steps: z
    .array(escalationStep)
    .max(alarmPolicyLimits.steps, `A channel can have at most ${alarmPolicyLimits.steps} escalation steps.`)
    .refine(
      (steps) => steps.slice(1).every(({ afterMs }) => afterMs >= alarmPolicyLimits.minStepDelayMs),
      'Each step after the first needs a delay of at least 1 s.',
    )
    .optional(),
  templates: z
    .array(alarmTemplate)
    .max(alarmPolicyLimits.templates, `A channel can have at most ${alarmPolicyLimits.templates} templates.`)
    .refine(
      (all) => new Set(all.map(({ name }) => name.toLowerCase())).size === all.length,
      'Each template of a channel needs its own name.',
    )
    .optional(),
})
export type AlarmPolicySet = z.infer<typeof alarmPolicySet>

/**
 * Why an escalation would not reach a target. `no-access`: the person's role cannot read messages. `sender-removed`: the program
 * that posts escalations may no longer post in the channel. `author-left`: the target's author may no longer read the alarm's channel,
 * and either added it by role or receives its copies. `author-cannot-post`: the author may no longer post in the target channel.
 */
export type TargetProblem =
  'suspended' | 'erased' | 'no-access' | 'archived' | 'sender-removed' | 'author-left' | 'author-cannot-post'

export interface EscalationTarget {
  kind: 'person' | 'channel' | 'role'
  id: string
  /** The login, the channel's name or the role's handle; null: an erased person, or a channel that the caller is not in. */
  name: string | null
  displayName: string | null
  /** For a channel that the caller is not in, only the problems of its author. */
  problem: TargetProblem | null
  /** The edge nodes that replicate the alarm's channel but cannot reach this target during an outage; absent if there are none. */
  unreachableFrom?: string[]
}

export interface AlarmPolicyView {
  channel: string
  version: number
  steps: { afterMs: number; targets: EscalationTarget[] }[]
  /** The program that posts escalations is suspended or erased, so no step is posted. */
  isSenderDisabled: boolean
  ringFirst: { id: string; name: string }[]
  repeat: EscalationRepeat | null
  clearWithinMs: number | null
  allowsShelving: boolean
  templates: AlarmTemplate[]
}

/** A template that the caller may send. */
export interface AlarmTemplateView extends AlarmTemplate {
  channel: string
  channelName: string
  /** Active people in the channel, other than the caller. */
  recipients: number
}

export interface AlarmPolicyApi {
  /** For the channel's managers. */
  get(value: { channel: string }, caller: Caller): Promise<AlarmPolicyView>
  set(value: AlarmPolicySet, caller: Caller): Promise<AlarmPolicyView>
  /** The templates of all channels in which the caller may send. */
  templates(caller: Caller): Promise<{ templates: AlarmTemplateView[] }>
}
