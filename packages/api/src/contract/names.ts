import * as z from 'zod'
import './issue-text.ts'
import { limits } from './limits.ts'
import { exactName, plainName } from './name-text.ts'
import { roles } from './policy.ts'

export { type EntryKind, entryKinds } from './protocol.ts'

const namePattern = /^[\p{Ll}\p{Lo}\p{Lm}\p{N}][\p{Ll}\p{Lo}\p{Lm}\p{M}\p{N}._-]*$/u
const nameOf = (spelling: (text: string) => string) =>
  z
    .string()
    .overwrite(spelling)
    .min(1)
    .max(limits.nameLength)
    .regex(namePattern, 'use letters, digits, dot, hyphen and underscore; begin with a letter or digit')

/**
 * Login name of a person, and the name of a channel, group or node: letters of any script with their marks, lower case. Starts with a
 * letter or digit.
 */
export const nameSchema = nameOf(plainName)

/** The name of something that exists. Stored names may not be in NFC, so a spelling that could be one is passed to `findNamed` unchanged. */
export const existingNameSchema = nameOf((text) => {
  const exact = exactName(text)
  return exact.length <= limits.nameLength && /^[\p{Ll}\p{Lo}\p{N}._-]+$/u.test(exact)
    ? exact
    : plainName(text)
})

/**
 * Printable text of one line: nothing in it drives a terminal, breaks the line, or turns the direction of writing so that
 * what stands beside it reads as something else. U+FFFD stands where a program could not read what was there.
 */
export const lineSchema = (max: number) =>
  z
    .string()
    .trim()
    .max(max)
    .regex(
      /^[^\p{Cc}\p{Zl}\p{Zp}\p{Cs}\p{Bidi_Control}\ufffd]*$/u,
      'control characters, text direction marks and unreadable characters (�) are not allowed; remove them (some, such as U+200F, are invisible) or type the text again',
    )

export const displayNameSchema = lineSchema(limits.displayNameLength).min(1)
export const passwordSchema = z.string().min(1).max(limits.passwordLength)
export const idSchema = z.string().regex(/^[a-z]{1,3}_[0-9a-z]{20}$/, 'is not a valid ID')
export const clientIdSchema = z
  .string()
  .min(1)
  .max(limits.clientIdLength)
  .regex(/^[\x21-\x7e]+$/, 'use ASCII letters, digits and punctuation, without spaces')
export const roleSchema = z.enum(roles)
export const seqSchema = z.int().min(0).max(0xffff_ffff)
export const channelKinds = ['direct', 'group', 'open', 'announcement'] as const
export const channelKindSchema = z.enum(channelKinds)
export type ChannelKind = (typeof channelKinds)[number]
/** What a member is in a channel; only an announcement channel tells members and posters apart. */
export const memberRoles = ['member', 'poster', 'manager'] as const
export type MemberRole = (typeof memberRoles)[number]
export const priorities = ['normal', 'high', 'urgent'] as const
export const prioritySchema = z.enum(priorities)
export type Priority = (typeof priorities)[number]
/** Days that messages are kept; null: for ever. */
export const retentionDaysSchema = z.int().min(1).max(limits.retentionDaysMax).nullable()
