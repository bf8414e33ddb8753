/** Records who owns each resource, and passes a change of an owner's rights on to what they own. */
import { msg } from '@holdfast/api/contract/node-text'
import { hasExposedTokens } from '@holdfast/api/contract/ownership'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import type { PersonRecord } from '../directory.ts'
import type { RecordKind } from '../effects.ts'
import { coreSupports } from '../feature-gates.ts'
import {
  isPaused,
  isRulePaused,
  needsOwner,
  ownerOf,
  programResource,
  resourcesOf,
  takeOverRefusal,
} from '../ownership.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'

export function setOwner(applying: Applying, resourceId: string, { id }: Pick<Actor, 'id'>): void {
  const { directory } = applying
  if (coreSupports(directory, 'ownership') && directory.settings.get(`owner.${resourceId}`) !== id)
    storeSetting(applying, `owner.${resourceId}`, id)
  setDisowned(applying, resourceId, false)
}

export function dropOwner(applying: Applying, resourceId: string): void {
  deleteSetting(applying, `owner.${resourceId}`)
  setDisowned(applying, resourceId, false)
}

export function setDisowned(applying: Applying, resourceId: string, isDisowned: boolean): void {
  const ids = applying.directory.settings.get('disowned')
  if (ids.includes(resourceId) !== isDisowned)
    storeSetting(
      applying,
      'disowned',
      isDisowned ? [...ids, resourceId] : ids.filter((id) => id !== resourceId),
    )
}

/**
 * After a password reset, nobody has said which of the account's resources a thief set up, so all that send data pause.
 * A service account's password is replaced routinely.
 */
export function disownAfterReset(applying: Applying, person: PersonRecord): void {
  if (person.kind !== 'person' || person.role === 'member') return
  for (const { id, sendsData } of resourcesOf(applying.directory))
    if (sendsData && ownerOf(applying.directory, id)?.id === person.id) setDisowned(applying, id, true)
}

const rightsOf = (person: PersonRecord | undefined): string => `${person?.role} ${person?.status}`

/**
 * Every control command passes it, so no handler needs to know what an account owns. Most senders check `isPaused` before each
 * delivery. Open connections and edge nodes act only on changed records, which this guard writes in the same commit.
 */
export class OwnershipGuard {
  readonly #applying: Applying
  /** The role and status of each changed account, as they were before the command. */
  readonly #rights = new Map<string, string>()
  /** Null while the command has changed no account and no owner. */
  #pausedRules: string | null = null
  #hasNewOwner = false

  constructor(applying: Applying) {
    this.#applying = applying
  }

  /** Call it while the directory still has the previous record. */
  beforeChange(kind: RecordKind, id: string): void {
    const person = kind === 'person' ? this.#applying.directory.people.get(id) : undefined
    if (person !== undefined && !this.#rights.has(id)) this.#rights.set(id, rightsOf(person))
    else if (kind === 'setting' && (id.startsWith('owner.') || id === 'disowned')) this.#hasNewOwner = true
    else return
    this.#pausedRules ??= this.#pausedRuleIds()
  }

  settle(): void {
    const applying = this.#applying
    const { people } = applying.directory
    const hasNewRights = [...this.#rights].some(([id, rights]) => rightsOf(people.get(id)) !== rights)
    if (!hasNewRights && !this.#hasNewOwner) return
    // Edge nodes get the ringing rules that are not paused.
    if (this.#pausedRules !== this.#pausedRuleIds()) applying.changed('setting', 'alerts.config')
    updatePausedPrograms(applying)
  }

  #pausedRuleIds(): string {
    const { directory } = this.#applying
    const { rules } = directory.settings.get('alerts.config')
    return rules.flatMap((rule) => (isRulePaused(directory, rule) ? rule.id : [])).join()
  }
}

/** A paused program reads nothing, like one that may only post. Its memberships say so, on every node. */
function updatePausedPrograms(applying: Applying): void {
  const { directory } = applying
  const programs = directory.programs().sort((a, b) => a.no - b.no)
  const paused = new Set(programs.filter((program) => isPaused(directory, programResource(program))))
  const changed = programs.filter((program) => paused.has(program) !== (program.isPaused === true))
  if (changed.length === 0) return
  storeSetting(
    applying,
    'programs.paused',
    [...paused].map(({ id }) => id),
  )
  for (const { id, no } of changed) {
    applying.changed('person', id)
    for (const channel of [...directory.channelsOf(no)].sort((a, b) => a.no - b.no))
      applying.changed('channel', channel.id, [id])
  }
}

const takeOver: Handler<{ ids: string[]; keepTokens?: boolean }> = (applying, { ids, keepTokens }, actor) => {
  const { directory } = applying
  const person = directory.people.get(actor.id) ?? refuse('not-found', msg`There is no such person.`)
  const resources = new Map(resourcesOf(directory).map((resource) => [resource.id, resource]))
  for (const id of new Set(ids)) {
    const resource = resources.get(id) ?? refuse('not-found', msg`There is nothing to take over: ${id}.`)
    demand(takeOverRefusal(directory, person, resource))
    if (!keepTokens && hasExposedTokens({ ...resource, isPaused: isPaused(directory, resource) }))
      refuse(
        'conflict',
        msg`The previous owner of ${resource.name} may still have its token. Create a new token, which also makes you the owner, or confirm that they have no copy.`,
      )
    const previous = ownerOf(directory, id)?.id ?? null
    if (previous === person.id && !needsOwner(directory, resource)) continue
    setOwner(applying, id, person)
    const { kind, name } = resource
    applying.audit(actor, { action: 'ownership.taken-over', target: id, detail: { kind, name, previous } })
  }
}

export const ownershipHandlers = {
  'ownership.takeOver': { apply: takeOver, by: 'person' },
} satisfies Handlers
