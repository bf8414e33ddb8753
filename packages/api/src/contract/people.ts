/** People: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import type { SessionView } from './auth.ts'
import { type Caller, listQuery, type Page } from './calls.ts'
import type { DeviceView } from './devices.ts'
import type { FactorKind } from './factors.ts'
import type { IdentityProvider } from './identities.ts'
import { limits } from './limits.ts'
import {
  type ChannelKind,
  displayNameSchema,
  idSchema,
  nameSchema,
  passwordSchema,
  roleSchema,
} from './names.ts'
import type { Role } from './policy.ts'

export const namesQuery = z.object({ ids: z.array(idSchema).max(limits.listRows).optional() }).optional()
export type NamesQuery = z.infer<typeof namesQuery>

export const peopleQuery = z
  .object({
    ...listQuery.unwrap().shape,
    role: roleSchema.optional(),
    status: z.enum(['active', 'suspended', 'erased']).optional(),
    /** True lists only programs, false everyone else. */
    isProgram: z.boolean().optional(),
  })
  .prefault({})
export type PeopleQuery = z.infer<typeof peopleQuery>

export const personAdd = z.object({
  name: nameSchema,
  displayName: displayNameSchema.optional(),
  role: roleSchema.default('member'),
  kind: z.enum(['person', 'service']).default('person'),
  password: passwordSchema.optional(),
  /** Makes the person choose a new password at the first login; so it is always, unless an owner adds them. */
  mustChange: z.boolean().default(false),
})
export type PersonAdd = z.infer<typeof personAdd>

export const personUpdate = z.object({ id: idSchema, displayName: displayNameSchema })
export type PersonUpdate = z.infer<typeof personUpdate>

export const setRoleInput = z.object({ id: idSchema, role: roleSchema })
export type SetRole = z.infer<typeof setRoleInput>

/** A person has to choose another one at the next sign-in; a service keeps it. */
export const setPassword = z.object({
  id: idSchema,
  password: passwordSchema,
  /** False is refused for a person, and changes nothing for a service. */
  mustChange: z.boolean().optional(),
})
export type SetPassword = z.infer<typeof setPassword>

/** `updatedAt` as `people.get` gave it before the person was asked: a later password is not the one of which they spoke. */
export const personConfirm = z.object({ id: idSchema, updatedAt: z.int().nonnegative() })
export type PersonConfirm = z.infer<typeof personConfirm>

/** The id is chosen by who imports, so that a part that is sent again adds nobody twice. */
export const personImport = personAdd.extend({ id: idSchema.startsWith('p_') })
export type PersonImport = z.infer<typeof personImport>

export const addManyInput = z.object({ people: z.array(personImport).min(1).max(limits.importPeople) })

export const checkManyInput = z.object({ people: z.array(personImport).min(1).max(limits.checkPeople) })

export interface PersonCheck {
  /** The reason why `addMany` would refuse the person; null when it would not. */
  why: string | null
  /** Equal for names that look alike, of which only the first can be added. */
  look: string
}

export const importCsvInput = z.object({ csv: z.string().max(limits.httpBodyBytes) })

export interface CsvImport {
  /** `password` is the generated one; null when the file had one. */
  added: { name: string; password: string | null }[]
  /** A malformed or ambiguous file adds nobody, and has its problems here. */
  refused: { line: number; why: string }[]
  /** Rows that are not active people, such as computers and disabled accounts. */
  skipped: { line: number; why: string }[]
}

export interface PersonView {
  id: string
  name: string
  displayName: string
  role: Role
  kind: 'person' | 'service'
  /** It comes in with tokens and not with a password (`tokens.list`). */
  isProgram: boolean
  /** The nodes post alerts or escalations in its name. An edge node knows only the sender of escalations. */
  isBuiltIn?: true
  status: 'active' | 'suspended' | 'erased'
  /** Until when somebody who guesses at their password has to wait. Told, as `mustChange`, to those only who look after people. */
  lockedUntil: number | null
  mustChange: boolean
  /** Second factors that they have; empty for those who do not look after people. */
  factors: FactorKind[]
  /** Identity providers that the account is linked to; empty for a local account, and for those who do not look after people. */
  providers: IdentityProvider[]
  /** Id of the helpdesk who asks to remove them, which somebody else has to approve. */
  factorResetBy: string | null
  createdAt: number
  lastSeenAt: number | null
  presence: 'online' | 'away' | 'offline'
}

export interface PersonDetail extends PersonView {
  /** When somebody else set the password. What was said before is closed to the account until it is known who has it; null: it is. */
  pastClosedAt: number | null
  /** Set when the caller may confirm the person's identity, which restores access to the earlier messages. */
  mayConfirm?: true
  /** When the password, name, role or status was last changed. */
  updatedAt: number
  groups: { id: string; name: string }[]
  channels: { id: string; name: string | null; kind: ChannelKind }[]
  devices: DeviceView[]
  sessions: SessionView[]
}

export type PersonName = Pick<
  PersonView,
  'id' | 'name' | 'displayName' | 'kind' | 'role' | 'status' | 'isProgram' | 'isBuiltIn'
>

export interface PeopleApi {
  names(query?: NamesQuery): Promise<PersonName[]>
  list(query: PeopleQuery, caller: Caller): Promise<Page<PersonView>>
  get(value: { id: string }, caller: Caller): Promise<PersonDetail>
  add(value: PersonAdd, caller: Caller): Promise<PersonView>
  update(value: PersonUpdate, caller: Caller): Promise<PersonView>
  setRole(value: SetRole, caller: Caller): Promise<PersonView>
  setPassword(value: SetPassword, caller: Caller): Promise<void>
  /** Removes all second factors. Of the helpdesk two have to ask for it. @returns whether it is done */
  resetFactors(value: { id: string }, caller: Caller): Promise<{ isDone: boolean }>
  /** Says that it is the person who has the account, after somebody else has set the password. */
  confirm(value: PersonConfirm, caller: Caller): Promise<void>
  suspend(value: { id: string }, caller: Caller): Promise<void>
  resume(value: { id: string }, caller: Caller): Promise<void>
  unlock(value: { id: string }, caller: Caller): Promise<void>
  erase(value: { id: string }, caller: Caller): Promise<void>
  endSessions(value: { id: string }, caller: Caller): Promise<void>
  /** Adds or refuses each by itself. */
  addMany(
    value: { people: readonly PersonImport[] },
    caller: Caller,
  ): Promise<{ refused: { id: string; why: string }[] }>
  /** A dry run of `addMany`, with one result per person. A mutation only to keep passwords out of the URL. */
  checkMany(value: { people: readonly PersonImport[] }, caller: Caller): Promise<{ results: PersonCheck[] }>
  /** Adds up to `limits.listRows` people in one call. Unlike `addMany` it cannot be repeated when its answer is lost. */
  importCsv(value: { csv: string }, caller: Caller): Promise<CsvImport>
}
