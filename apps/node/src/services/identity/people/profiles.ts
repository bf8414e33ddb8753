import type { Caller, Page } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type {
  NamedProfile,
  Profile,
  ProfileClear,
  ProfilesApi,
  ProfilesGet,
  ProfilesQuery,
  ProfileUpdate,
  Status,
} from '@holdfast/api/contract/profiles'
import { prepared } from '@holdfast/db'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { callerActor } from '../../../state/commands.ts'
import { firstReadable, mayRead } from '../../../state/conversation.ts'
import type { Directory } from '../../../state/directory.ts'
import { messageKey } from '../../../state/keys.ts'
import { demandDevice } from '../auth/device-policy.ts'
import { personNames } from './person-names.ts'

export interface ProfilesOptions {
  db: Database.Database
  directory: Directory
  proposer: Proposer
  clock: Pick<Clock, 'now'>
}

type Row = Omit<Profile, 'status'> & { status: string | null }

/** The digest is that of the stored image, which at an edge node arrives after the profile. */
const selectRows = `SELECT id AS person, iif(profile.picture IS NULL, NULL, digest) AS picture, status
  FROM profile LEFT JOIN picture USING (id)`
const isFilled =
  "(profile.picture IS NOT NULL OR (status IS NOT NULL AND coalesce(status ->> 'until' > @now, 1)))"

/** The entries whose senders count as a channel's authors: the chat's first page. */
const authoredEntries = 60

/** The media type by the file signature; the node never decodes an image. */
function pictureType(data: Buffer): string | null {
  const head = data.toString('latin1', 0, 12)
  if (head.startsWith('\xff\xd8\xff')) return 'image/jpeg'
  if (head.startsWith('\x89PNG\r\n\x1a\n')) return 'image/png'
  return head.startsWith('RIFF') && head.endsWith('WEBP') ? 'image/webp' : null
}

/** Profile pictures and statuses. */
export class ProfilesService implements ProfilesApi {
  readonly #o: ProfilesOptions

  constructor(options: ProfilesOptions) {
    this.#o = options
  }

  async list(query: ProfilesQuery): Promise<Page<Profile>> {
    const { db, clock } = this.#o
    const now = clock.now()
    const rows = db
      .prepare(`${selectRows} WHERE ${isFilled} ORDER BY id LIMIT @limit OFFSET @offset`)
      .all({ ...query, now }) as Row[]
    const total = db.prepare(`SELECT count(*) FROM profile WHERE ${isFilled}`).pluck().get({ now }) as number
    return { rows: rows.map((row) => this.#view(row)), total }
  }

  get({ ids = [], authorsOf }: ProfilesGet, caller: Caller): NamedProfile[] {
    if (authorsOf !== undefined) demandDevice(this.#o.directory, caller)
    const authors = authorsOf === undefined ? [] : this.#authors(authorsOf, caller)
    const names = personNames(this.#o.directory, [...new Set([...ids, ...authors])].sort())
    const rows = prepared(this.#o.db, `${selectRows} WHERE id IN (SELECT value FROM json_each(?))`).all(
      JSON.stringify(names.map(({ id }) => id)),
    ) as Row[]
    const profiles = new Map(rows.map((row) => [row.person, this.#view(row)]))
    return names.map((name) => {
      const { picture = null, status = null } = profiles.get(name.id) ?? {}
      return picture === null && status === null ? name : { ...name, profile: { picture, status } }
    })
  }

  #authors(channelId: string, { personId }: Caller): string[] {
    const { db, directory } = this.#o
    const [channel, no] = [directory.channels.get(channelId), directory.people.get(personId)?.no ?? 0]
    if (channel === undefined || !mayRead(channel, no)) return []
    const first = Math.max(firstReadable(channel, no), channel.head - authoredEntries + 1)
    const rows = prepared(db, 'SELECT DISTINCT sender FROM message WHERE key BETWEEN ? AND ?').all(
      messageKey(channel.no, first),
      messageKey(channel.no, channel.head),
    ) as { sender: number }[]
    return rows.flatMap(({ sender }) => directory.peopleByNo.get(sender)?.id ?? [])
  }

  of(person: string): Profile {
    const row = prepared(this.#o.db, `${selectRows} WHERE id = ?`).get(person) as Row | undefined
    return this.#view(row ?? { person, picture: null, status: null })
  }

  async update(value: ProfileUpdate, caller: Caller): Promise<Profile> {
    if (typeof value.picture === 'string') {
      const data = Buffer.from(value.picture, 'base64')
      if (data.length > limits.profilePictureBytes)
        throw new HoldfastError(
          'too-large',
          `A profile picture must not exceed ${limits.profilePictureBytes / 1024} KB.`,
        )
      if (pictureType(data) === null)
        throw new HoldfastError('bad-request', 'A profile picture must be a JPEG, PNG or WebP image.')
    }
    await this.#o.proposer.propose('profile.update', callerActor(caller), value)
    return this.of(caller.personId)
  }

  async clear(value: ProfileClear, caller: Caller): Promise<Profile> {
    await this.#o.proposer.propose('profile.clear', callerActor(caller), value)
    return this.of(value.id)
  }

  picture(digest: string): { type: string; data: Buffer } | null {
    const stored = this.#o.db
      .prepare(
        'SELECT data FROM picture JOIN profile USING (id) WHERE digest = ? AND profile.picture IS NOT NULL',
      )
      .pluck()
      .get(digest) as string | undefined
    const data = Buffer.from(stored ?? '', 'base64')
    const type = pictureType(data)
    return type === null ? null : { type, data }
  }

  #view(row: Row): Profile {
    const status = row.status === null ? null : (JSON.parse(row.status) as Status)
    const isExpired = status?.until != null && status.until <= this.#o.clock.now()
    return { ...row, status: isExpired ? null : status }
  }
}
