import type { ServerFrame } from '@holdfast/api/contract/frames'
import type { Part } from '../data/part.ts'
import { type ProfilesOptions, ProfilesService } from '../services/identity/people/profiles.ts'
import { textFrame } from './connection.ts'
import type { Gateway } from './gateway.ts'

/** Profile pictures and statuses. Changes go to the connections that watch presence. */
export function profilesPart(options: ProfilesOptions & { gateway: Pick<Gateway, 'connections'> }): Part {
  const profiles = new ProfilesService(options)
  const announce = (ids: readonly string[]) => {
    const watching = [...options.gateway.connections].filter(({ watchesPresence }) => watchesPresence)
    if (watching.length === 0) return
    const frames = ids.map((id): ServerFrame => ({ t: 'profile', ...profiles.of(id) }))
    const shared = textFrame(JSON.stringify(frames))
    for (const connection of watching) connection.sendFrame(shared)
  }
  return { name: 'profiles', api: { profiles }, committed: { profile: announce, picture: announce } }
}
