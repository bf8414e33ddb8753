/** Profile pictures and statuses. A person's own changes are not audited, like their messages. */
import { createHash } from 'node:crypto'
import type { ProfileClear, ProfileUpdate } from '@holdfast/api/contract/profiles'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import { dropRow } from '../profiles.ts'
import { demandRank, personOf } from './people.ts'

function store(applying: Applying, id: string, { picture, status }: ProfileUpdate): void {
  applying.run('INSERT INTO profile (id) VALUES (?) ON CONFLICT DO NOTHING', id)
  if (status !== undefined)
    applying.run(
      'UPDATE profile SET status = ? WHERE id = ?',
      status === null ? null : JSON.stringify(status),
      id,
    )
  if (picture !== undefined) {
    const digest = picture === null ? null : digestOf(picture)
    applying.run('UPDATE profile SET picture = ? WHERE id = ?', digest, id)
    if (picture === null) dropRow(applying, 'picture', id)
    else {
      applying.run('INSERT OR REPLACE INTO picture (id, digest, data) VALUES (?, ?, ?)', id, digest, picture)
      applying.changed('picture', id)
    }
  }
  applying.changed('profile', id)
}

const digestOf = (base64: string): string =>
  createHash('sha256').update(base64, 'base64').digest('hex').slice(0, 32)

const update: Handler<ProfileUpdate> = (applying, p, actor) =>
  store(applying, personOf(applying, actor.id).id, p)

const clear: Handler<ProfileClear> = (applying, { id, field }, actor) => {
  const person = personOf(applying, id)
  demandRank(applying, actor, person)
  if (field !== 'picture' && field !== 'status') refuse('bad-request', 'The field must be picture or status.')
  store(applying, id, { [field]: null })
  applying.audit(actor, {
    action: 'person.profile-cleared',
    target: id,
    detail: { name: person.name, field },
  })
}

export const profileHandlers = {
  'profile.update': { apply: update, by: 'person' },
  'profile.clear': { apply: clear, by: 'person' },
} satisfies Handlers
