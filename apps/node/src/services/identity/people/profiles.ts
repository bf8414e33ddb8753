import type { Caller, Page } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type {
  Profile,
  ProfileClear,
  ProfilesApi,
  ProfilesQuery,
  ProfileUpdate,
  Status,
} from '@holdfast/api/contract/profiles'
import type Database from 'better-sqlite3'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { callerActor } from '../../../state/commands.ts'

export interface ProfilesOptions {
  db: Database.Database
  proposer: Proposer
  clock: Pick<Clock, 'now'>
}

type Row = Omit<Profile, 'status'> & { status: string | null }

/** The digest is that of the stored image, which at an edge node arrives after the profile. */
const selectRows = `SELECT id AS person, iif(profile.picture IS NULL, NULL, digest) AS picture, status
  FROM profile LEFT JOIN picture USING (id)`
const isFilled =
  "(profile.picture IS NOT NULL OR (status IS NOT NULL AND coalesce(status ->> 'until' > @now, 1)))"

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

  of(person: string): Profile {
    const row = this.#o.db.prepare(`${selectRows} WHERE id = ?`).get(person) as Row | undefined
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
