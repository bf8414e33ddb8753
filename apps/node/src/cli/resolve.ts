/** Names on the command line to the ids that procedures take. */
import type { Api } from '@holdfast/api/client/api'
import type { Page } from '@holdfast/api/contract/calls'
import type { ChannelView } from '@holdfast/api/contract/channels'
import type { DeviceView } from '@holdfast/api/contract/devices'
import type { GroupView } from '@holdfast/api/contract/groups'
import { limits } from '@holdfast/api/contract/limits'
import { findByName, plainName } from '@holdfast/api/contract/name-text'
import { idSchema } from '@holdfast/api/contract/names'
import type { PersonView } from '@holdfast/api/contract/people'
import { allowed } from '@holdfast/api/contract/policy'
import { CommandError } from './errors.ts'

/** The rows of all pages of a list. */
export async function allRows<Row>(
  list: (page: { offset: number; limit: number }) => Promise<Page<Row>>,
): Promise<Row[]> {
  const all: Row[] = []
  for (;;) {
    const { rows, total } = await list({ offset: all.length, limit: limits.listRows })
    all.push(...rows)
    if (rows.length === 0 || all.length >= total) return all
  }
}

function isId(reference: string): boolean {
  return idSchema.safeParse(reference).success
}

/** Ids of what a list names; null when there is no list, which stands for everything. */
export const idsIn = async (
  names: readonly string[] | undefined,
  find: (name: string) => Promise<{ id: string }>,
): Promise<string[] | null> =>
  names === undefined ? null : (await Promise.all(names.map(find))).map(({ id }) => id)

export async function findPerson(api: Api, reference: string, noun = 'person'): Promise<PersonView> {
  if (isId(reference)) return api.people.get.query({ id: reference })
  const name = reference.replace(/^@/, '')
  const rows = await allRows((page) => api.people.list.query({ text: plainName(name), ...page }))
  return found(findByName(rows, name), `There is no ${noun} called ${name}.`)
}

export async function findGroup(api: Api, reference: string): Promise<GroupView> {
  const filter = isId(reference) ? {} : { text: plainName(reference) }
  const rows = await allRows((page) => api.groups.list.query({ ...filter, ...page }))
  const group = rows.find(({ id }) => id === reference) ?? findByName(rows, reference)
  return found(group, `There is no group called ${reference}.`)
}

/** The names in `@ann` or `@ann,@bo`. */
export const directNames = (reference: string): string[] =>
  reference
    .split(',')
    .map((name) => name.trim().replace(/^@/, ''))
    .filter((name) => name !== '')

/** The direct channel with `@ann` or `@ann,@bo`, which is created if there is none. */
export const openDirect = (api: Api, reference: string): Promise<ChannelView> =>
  reference.includes(',')
    ? api.channels.directGroup.mutate({ people: directNames(reference) })
    : api.channels.direct.mutate({ person: reference.slice(1) })

/** A channel the caller is in or may join; with `all`, any that their role sees. `@name` and `@name,@name` are direct ones. */
export async function findChannel(
  api: Api,
  reference: string,
  options: { all?: boolean } = {},
): Promise<ChannelView> {
  if (reference.startsWith('@')) return openDirect(api, reference)
  if (isId(reference)) return api.channels.get.query({ id: reference })
  const name = reference.replace(/^#/, '')
  const { list, listAll } = api.channels
  const seesAll = options.all && allowed('channels.listAll', (await api.auth.me.query()).role)
  const rows = await allRows((page) => (seesAll ? listAll : list).query({ text: plainName(name), ...page }))
  return found(findByName(rows, name), `Channel ${name} does not exist, or you do not have access to it.`)
}

/** A device by id, or by name if only one has it. */
export async function findDevice(api: Api, reference: string): Promise<DeviceView> {
  if (isId(reference)) return api.devices.get.query({ id: reference })
  const rows = await allRows((page) => api.devices.list.query({ text: reference, ...page }))
  const named = rows.filter((row) => row.name === reference && row.status !== 'revoked')
  if (named.length > 1)
    throw new CommandError(
      `${named.length} devices are called "${reference}". Specify one by id: ${named.map((row) => row.id).join(', ')}.`,
    )
  return found(named[0], `There is no device called "${reference}".`)
}

function found<T>(row: T | undefined, otherwise: string): T {
  if (!row) throw new CommandError(otherwise)
  return row
}
