/** What people are told about their own account. */
import * as z from 'zod'
import type { Caller } from './calls.ts'

/** Kinds of notices, each with what it says. Clients show a kind that they do not know by its name. */
export interface NoticeDetail {
  /** Somebody signed in from where the person had not signed in before. */
  'sign-in': { userAgent: string; remote: string }
  /** A device was enrolled as theirs. */
  device: { name: string; platform: string; remote: string }
  /** Somebody else set their password. */
  password: { by: string }
  /** A second factor was added. */
  'factor-added': { name: string; remote: string }
  /** They removed one, or somebody who had their session and the factor. */
  'factor-removed': { name: string; remote: string }
  /** Somebody else removed their second factors, or asks for it. */
  'factors-reset': { by: string; isDone: boolean }
  /** They chose a password while it was not known who has the account: so many of what was added meanwhile have ended. */
  'ways-in-ended': { devices: number; factors: number; recoveryCodes: number }
  /** A password change voided their unused recovery codes. */
  'recovery-codes-voided': { remote: string }
  /** An owner linked or unlinked the account, which revoked these credentials. */
  'link-changed': { by: string; pagers: number; devices: number; factors: number; recoveryCodes: number }
  /** A recovery code was used, and the password is another one. */
  recovery: { remote: string; codesLeft: number }
  /** New recovery codes were made, and those before are worthless; `remote` is empty when it was done on a node's own machine. */
  'recovery-codes': { remote: string }
}
export type NoticeKind = keyof NoticeDetail

export type NoticeView = {
  [K in NoticeKind]: { id: number; at: number; kind: K; detail: NoticeDetail[K]; isSeen: boolean }
}[NoticeKind]

export const noticesSeen = z.object({ upTo: z.int().min(0) })

export interface NoticesApi {
  /** The newest first. */
  list(caller: Caller): NoticeView[]
  seen(value: z.infer<typeof noticesSeen>, caller: Caller): Promise<void>
}
