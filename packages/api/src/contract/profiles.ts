/** Profile pictures and statuses: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller, Page } from './calls.ts'
import { limits, queryLimits } from './limits.ts'
import { idSchema, lineSchema } from './names.ts'
import { emojiSchema } from './operations.ts'
import type { PersonName } from './people.ts'

const statusSchema = z.object({
  emoji: emojiSchema,
  text: lineSchema(limits.statusLength).default(''),
  /** Expiry in milliseconds since 1970; null: none. */
  until: z.int().min(0).max(8.64e15).nullable().default(null),
})
export type Status = z.infer<typeof statusSchema>

/** An absent field stays unchanged, and null removes it. */
export const profileUpdate = z.object({
  /** A JPEG, PNG or WebP image, base64. */
  picture: z
    .base64()
    .max(
      Math.ceil(limits.profilePictureBytes / 3) * 4,
      `must not exceed ${limits.profilePictureBytes / 1024} KB`,
    )
    .nullable()
    .optional(),
  status: statusSchema.nullable().optional(),
})
export type ProfileUpdate = z.infer<typeof profileUpdate>

export const profileClear = z.object({ id: idSchema, field: z.enum(['picture', 'status']) })
export type ProfileClear = z.infer<typeof profileClear>

export const profilesQuery = z
  .object({
    offset: z.int().min(0).max(10_000_000).default(0),
    limit: z.int().min(1).max(limits.listRows).default(limits.listRows),
  })
  .prefault({})
export type ProfilesQuery = z.infer<typeof profilesQuery>

export interface Profile {
  /** The person's id. */
  person: string
  /** Digest of the image at `/pictures/DIGEST`. */
  picture: string | null
  status: Status | null
}

export const profilesGet = z.object({
  ids: z.array(idSchema).max(queryLimits.lookupPeople).optional(),
  /** A channel's ID. Adds the senders of its newest entries, if the caller can read them. */
  authorsOf: idSchema.optional(),
})
export type ProfilesGet = z.infer<typeof profilesGet>

/** `profile` is absent for a person without a picture or status. */
export type NamedProfile = PersonName & { profile?: Omit<Profile, 'person'> }

export interface ProfilesApi {
  /** Ordered by ID, without erased and unknown people. */
  get(query: ProfilesGet, caller: Caller): NamedProfile[]
  /** Everybody who has a picture or a status. */
  list(query: ProfilesQuery): Promise<Page<Profile>>
  update(value: ProfileUpdate, caller: Caller): Promise<Profile>
  /** Removes another person's picture or status. */
  clear(value: ProfileClear, caller: Caller): Promise<Profile>
  /** The image with a digest; null: there is none. */
  picture(digest: string): { type: string; data: Uint8Array } | null
}
