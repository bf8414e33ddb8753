/**
 * The resources that have an owner, and whether each is paused. A pause is derived from the owner's present role and status, so
 * it follows every change of an account, whether staff or an identity provider made it.
 */

import type { AlertRule } from '@holdfast/api/contract/alerts'
import { logServerAddress } from '@holdfast/api/contract/audit-forwarding'
import { targetLocation } from '@holdfast/api/contract/backup-target'
import { msg } from '@holdfast/api/contract/node-text'
import { mayOwn, type Owned, type ResourceKind } from '@holdfast/api/contract/ownership'
import { forbidden, type Refusal } from '@holdfast/api/contract/permissions/refusal'
import { redactUrl } from '@holdfast/api/contract/redact-url'
import { isBuiltIn } from './built-in-programs.ts'
import { may } from './conversation.ts'
import type { Directory, PersonRecord } from './directory.ts'

export interface Resource {
  id: string
  kind: ResourceKind
  name: string
  destination: string | null
  sendsData: boolean
  /** The channel in which a delivery rule posts. */
  channelId?: string
}

type Accounts = Pick<Directory, 'settings' | 'people'>
type Identified = Pick<Resource, 'id' | 'kind' | 'sendsData'>

export const ownerOf = ({ settings, people }: Accounts, resourceId: string): PersonRecord | undefined =>
  people.get(settings.get(`owner.${resourceId}`) ?? '')

/** False if its owner is unknown. */
export function needsOwner(directory: Accounts, { id, kind }: Pick<Resource, 'id' | 'kind'>): boolean {
  const owner = ownerOf(directory, id)
  return owner !== undefined && (!mayOwn(owner, kind) || directory.settings.get('disowned').includes(id))
}

export const isPaused = (directory: Accounts, resource: Identified): boolean =>
  resource.sendsData && needsOwner(directory, resource)

export const programResource = ({ id, name, can, pushTo }: PersonRecord): Resource => ({
  id,
  kind: pushTo === null ? 'program' : 'webhook',
  name,
  destination: pushTo && redactUrl(pushTo),
  sendsData: can?.includes('read') === true,
})

export const ruleResource = ({ id, name, target }: AlertRule): Resource => ({
  id,
  kind: 'delivery-rule',
  name,
  destination: target.kind === 'mail' ? target.to.join(', ') : null,
  sendsData: true,
  ...(target.kind === 'channel' && { channelId: target.channel }),
})

/** One of the facility's outgoing connections. */
export const connection = (kind: 'mail-relay' | 'audit-forwarding' | 'backup-target'): Identified => ({
  id: kind,
  kind,
  sendsData: true,
})

/** The relay sees every mail, so a mail rule also pauses with it. */
export const isRulePaused = (directory: Accounts, rule: AlertRule): boolean =>
  isPaused(directory, ruleResource(rule)) ||
  (rule.target.kind === 'mail' && isPaused(directory, connection('mail-relay')))

/** Everything that is set up now, in the same order on every node. Revoking its tokens removes a program. */
export function resourcesOf(directory: Directory): Resource[] {
  const { settings } = directory
  const programs = directory
    .programs()
    .filter(({ id }) => directory.sessionsOf(id).length > 0 && !isBuiltIn(directory, id))
    .sort((a, b) => a.no - b.no)
  const { rules, relay } = settings.get('alerts.config')
  const { server } = settings.get('audit.forwarding')
  const { target } = settings.get('backup-target')
  const connections = [
    ['mail-relay', relay && `${relay.host}:${relay.port}`],
    ['audit-forwarding', server && logServerAddress(server)],
    // A copy on another node does not leave the facility.
    ['backup-target', target === null || target.kind === 'node' ? null : targetLocation(target)],
  ] as const
  return [
    ...programs.map(programResource),
    ...rules.map(ruleResource),
    ...connections.flatMap(([kind, destination]) =>
      destination === null ? [] : { ...connection(kind), name: kind, destination },
    ),
  ]
}

/** The fields about ownership that a resource's view has. */
export function ownedView(directory: Accounts, resource: Identified): Owned {
  const person = ownerOf(directory, resource.id)
  if (person === undefined) return {}
  const { id, name, displayName } = person
  return {
    owner: { id, name, displayName, ...(needsOwner(directory, resource) && { hasLapsed: true }) },
    ...(isPaused(directory, resource) && { isPaused: true }),
  }
}

/** The new owner vouches for the recipients, so they must be able to set up the resource as it is. */
export function takeOverRefusal(
  { channels }: Directory,
  person: PersonRecord,
  { kind, name, channelId }: Resource,
): Refusal | null {
  if (!mayOwn(person, kind)) return forbidden(msg`Your role may not take over ${name}.`)
  if (channelId === undefined) return null
  const channel = channels.get(channelId)
  return channel !== undefined && may('send', channel, person)
    ? null
    : forbidden(
        msg`The delivery rule "${name}" posts in a channel in which you may not post. Choose another channel for it, or remove it.`,
      )
}
