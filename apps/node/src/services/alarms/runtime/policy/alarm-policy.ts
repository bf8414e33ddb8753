import type {
  AlarmPolicyApi,
  AlarmPolicySet,
  AlarmPolicyView,
  AlarmTemplateView,
  EscalationStep,
  EscalationTarget,
  TargetProblem,
} from '@holdfast/api/contract/alarm-policy'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { allowed } from '@holdfast/api/contract/policy'
import type { Part } from '../../../../data/part.ts'
import type { Proposer } from '../../../../log/proposer.ts'
import { newId } from '../../../../platform/random.ts'
import { demandPolicyManager, newAlarmSender, pauseOf } from '../../../../state/alarm-policy.ts'
import { audienceOf } from '../../../../state/alarms/alarm-access.ts'
import { callerActor } from '../../../../state/commands.ts'
import { may, mayRead } from '../../../../state/conversation.ts'
import type { ChannelRecord, Directory, PersonRecord } from '../../../../state/directory.ts'
import { demandRole, storedRoles } from '../../../../state/duty/admit.ts'
import { withOutageGaps } from './outage-gaps.ts'

/** Escalation steps and alarm templates. See DESIGN.md. */
export class AlarmPolicyService implements Part, AlarmPolicyApi {
  readonly name = 'alarm-policy'
  readonly service = 'channels'
  readonly api = { alarmPolicy: this }
  readonly #directory: Directory
  readonly #proposer: Proposer

  constructor(options: { directory: Directory; proposer: Proposer }) {
    this.#directory = options.directory
    this.#proposer = options.proposer
  }

  async get({ channel }: { channel: string }, caller: Caller): Promise<AlarmPolicyView> {
    const directory = this.#directory
    const me = this.#person(caller)
    const source = demandPolicyManager(directory.findChannel(channel), me)
    const { id } = source
    const {
      senderId,
      steps,
      templates,
      ringFirst = [],
      repeat = null,
      clearing,
      forbidsShelving,
    } = directory.settings.get(`alarms.policy.${id}`)
    const sender = directory.people.get(senderId ?? '')
    const withAuthor = (target: EscalationTarget): EscalationTarget => ({
      ...target,
      problem: target.problem ?? pauseOf(directory, id, target.id),
    })
    return {
      channel: id,
      version: directory.settings.version(`alarms.policy.${id}`),
      steps: steps.map(({ afterMs, people, channels, roles = [] }) => ({
        afterMs,
        targets: [
          ...people.map((person) => this.#personTarget(person)),
          ...channels.map((target) => this.#channelTarget(target, me, sender)),
        ]
          .map(withAuthor)
          .map(withOutageGaps(directory, source))
          .flatMap((target) => this.#asRoles(target, roles)),
      })),
      isSenderDisabled: sender !== undefined && sender.status !== 'active',
      templates,
      ringFirst: storedRoles(directory, ringFirst).map(({ id, name }) => ({ id, name })),
      repeat,
      clearWithinMs: clearing?.withinMs ?? null,
      allowsShelving: !forbidsShelving,
    }
  }

  async set(value: AlarmPolicySet, caller: Caller): Promise<AlarmPolicyView> {
    const directory = this.#directory
    const me = this.#person(caller)
    const { id: channel } = demandPolicyManager(directory.findChannel(value.channel), me)
    const kept = directory.settings.get(`alarms.policy.${channel}`).steps.flatMap(({ channels }) => channels)
    const steps = value.steps?.map((step) => this.#withIds(step, kept, me))
    const ringFirst = value.ringFirst && [
      ...new Set(value.ringFirst.map((role) => demandRole(directory, role).id)),
    ]
    await this.#proposer.propose('alarmPolicy.set', callerActor(caller), {
      ...value,
      channel,
      steps,
      ringFirst,
      newSender: newAlarmSender(directory, newId('p')),
    })
    return this.get({ channel }, caller)
  }

  async templates(caller: Caller): Promise<{ templates: AlarmTemplateView[] }> {
    const me = this.#person(caller)
    const templates = [...this.#directory.channelsOf(me.no)].flatMap((channel) => {
      const own = this.#directory.settings.get(`alarms.policy.${channel.id}`).templates
      if (own.length === 0 || !may('send', channel, me)) return []
      const recipients = audienceOf(this.#directory)
        .members(channel.no)
        .filter((no) => no !== me.no).length
      return own.map((each) => ({
        ...each,
        channel: channel.id,
        channelName: channel.name ?? '',
        recipients,
      }))
    })
    return { templates: templates.sort((a, b) => a.channelName.localeCompare(b.channelName)) }
  }

  /** @param kept IDs of the channels that the policy names already */
  #withIds(step: EscalationStep, kept: readonly string[], me: PersonRecord): EscalationStep {
    const channelId = (target: string) => (kept.includes(target) ? target : this.#ownChannelId(target, me))
    const people = step.people.map((person) => this.#personId(person))
    const channels = step.channels.map(channelId)
    const roles = [...new Set(step.roles?.map((role) => demandRole(this.#directory, role)))]
    for (const { name, channel } of roles) {
      if (channels.includes(channel))
        throw new HoldfastError(
          'bad-request',
          `A step cannot name both the duty role "${name}" and its channel.`,
        )
      if (!kept.includes(channel) && !mayRead(this.#directory.channels.get(channel), me.no))
        throw new HoldfastError(
          'forbidden',
          `Cannot escalate to the duty role "${name}": you are not in its channel.`,
        )
    }
    return {
      afterMs: step.afterMs,
      people,
      channels: [...channels, ...roles.map(({ channel }) => channelId(channel))],
      ...(roles.length > 0 && { roles: roles.map(({ id }) => id) }),
    }
  }

  /** A step stores a duty role together with its channel. */
  #asRoles(target: EscalationTarget, ids: readonly string[]): EscalationTarget[] {
    const roles = storedRoles(this.#directory, ids).filter(({ channel }) => channel === target.id)
    if (roles.length === 0) return [target]
    return roles.map(({ id, handle, name }) => ({
      ...target,
      kind: 'role',
      id,
      name: handle,
      displayName: name,
    }))
  }

  #personTarget(id: string): EscalationTarget {
    const person = this.#directory.people.get(id)
    if (person === undefined || person.status === 'erased')
      return { kind: 'person', id, name: null, displayName: null, problem: 'erased' }
    const { name, displayName, status, role } = person
    const problem = status === 'suspended' ? status : allowed('frame.sync', role) ? null : 'no-access'
    return { kind: 'person', id, name, displayName, problem }
  }

  #channelTarget(id: string, me: PersonRecord, sender: PersonRecord | undefined): EscalationTarget {
    const channel = this.#directory.channels.get(id)
    if (channel === undefined || !mayRead(channel, me.no))
      return { kind: 'channel', id, name: null, displayName: null, problem: null }
    const { name } = channel
    return { kind: 'channel', id, name, displayName: name, problem: this.#problemOf(channel, sender) }
  }

  #problemOf(channel: ChannelRecord, sender: PersonRecord | undefined): TargetProblem | null {
    if (channel.archivedAt !== null) return 'archived'
    return sender?.status === 'active' && !may('send', channel, sender) ? 'sender-removed' : null
  }

  #personId(reference: string): string {
    const person = this.#directory.findPerson(reference)
    if (person === undefined) throw new HoldfastError('not-found', `There is no person ${reference}.`)
    return person.id
  }

  /** The error does not reveal whether the channel exists. */
  #ownChannelId(reference: string, me: PersonRecord): string {
    const channel = this.#directory.findChannel(reference)
    if (channel === undefined || !mayRead(channel, me.no))
      throw new HoldfastError('not-found', `There is no channel ${reference}, or you are not in it.`)
    if (may('send', channel, me)) return channel.id
    const reason = channel.archivedAt === null ? 'you may not post in it' : 'it is archived'
    throw new HoldfastError('forbidden', `Cannot escalate to ${channel.name ?? reference}: ${reason}.`)
  }

  #person(caller: Caller): PersonRecord {
    const person = this.#directory.people.get(caller.personId)
    if (person === undefined)
      throw new HoldfastError('session-ended', 'This session has ended; sign in again.')
    return person
  }
}
