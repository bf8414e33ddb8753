/** Signing in, sessions and recovery codes: inputs, views, and the service behind the procedures. */

import * as z from 'zod'
import type { Caller, Origin } from './calls.ts'
import { factorProof, type PasskeyLogin } from './factors.ts'
import type { IdentityProvider } from './identities.ts'
import { limits } from './limits.ts'
import { passwordSchema } from './names.ts'
import type { ResourceKind } from './ownership.ts'
import type { Role } from './policy.ts'
import { type AccountLanguages, languageCodes } from './preferences.ts'

export const loginInput = z.object({
  name: z.string().min(1).max(limits.nameLength),
  password: passwordSchema,
  /** Asked for by `code-needed`. */
  factor: factorProof.optional(),
  /** DPoP proof (RFC 9449) for this request with the device's key: the session is bound to that device. */
  proof: z.string().max(4096).optional(),
  /** Asks for the token as a `__Host-` cookie instead of in the answer. */
  cookie: z.boolean().default(false),
})
export type LoginInput = z.infer<typeof loginInput>

/** An absent field stays as it is. */
export const languageInput = z.object({
  /** Null removes the choice. */
  language: z.enum(languageCodes).nullish(),
  browserLanguage: z.enum(languageCodes).optional(),
})
export type LanguageInput = z.infer<typeof languageInput>

export const recoverInput = z.object({
  name: z.string().min(1).max(limits.nameLength),
  code: z.string().min(1).max(64),
  newPassword: passwordSchema,
  cookie: z.boolean().default(false),
})
export type RecoverInput = z.infer<typeof recoverInput>

export const changePasswordInput = z.object({
  /** Not needed by those who have shown a second factor within the last minutes. */
  current: passwordSchema.optional(),
  next: passwordSchema,
  /** The IDs of the credentials that the person recognises. All others are revoked. Omitted: all are kept. */
  keep: z.array(z.string().max(100)).max(limits.listRows).optional(),
})
export type ChangePasswordInput = z.infer<typeof changePasswordInput>

/** Something that gives access without the password, and that anyone who knew the password could have added. */
export interface Credential {
  id: string
  /** Revoking `staff` suspends that account, and revoking a rule or an outgoing connection pauses it. */
  kind:
    | 'passkey'
    | 'code'
    | 'pager'
    | 'device'
    | 'token'
    | 'grant'
    | 'invitation'
    | 'staff'
    | Exclude<ResourceKind, 'program' | 'webhook'>
  /** Of a token, its program's name; of a grant, its action. An invitation of a cluster node has none. */
  name: string
  createdAt?: number
}

/** `password` as `current` above. */
export const renewRecoveryCodesInput = z.object({ password: passwordSchema.optional() })

/** The person shows again who they are: by the strongest that they have, or by a recovery code. */
export const proveInput = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('password'), password: passwordSchema }),
  ...factorProof.options,
])
export type ProveInput = z.infer<typeof proveInput>

export interface SessionView {
  id: string
  personId: string
  personName: string
  deviceId: string | null
  deviceName: string | null
  userAgent: string
  remote: string
  /** The origin at which a browser signed in. Absent for other clients, and if it is unknown. */
  origin?: string
  createdAt: number
  expiresAt: number
  current: boolean
}

export interface LoginResult {
  /** Absent when the token went out as a cookie. */
  token?: string
  sessionId: string
  person: { id: string; name: string; displayName: string; role: Role }
  mustChange: boolean
  deviceId: string | null
  deviceStatus: 'approved' | 'pending' | null
  expiresAt: number
  /** An offline session: valid only at this site until its link returns, with the role member whatever the account's role. */
  isOfSite?: true
  /** After a sign-in with a directory password: the user's login names in lower case, such as `kari` and `corp\kari`. */
  loginNames?: string[]
}

/** A new session with its secrets, which go out in the answer or as cookies. */
export interface SignedIn extends LoginResult {
  token: string
  /** By which a browser is known from now on; absent where no browser asked. */
  browser?: string
}

export interface AuthApi {
  /** @param caller who has signed in already, if anybody: a session that is fresh shows its second factor */
  login(value: LoginInput, origin: Origin, caller: Caller | null): Promise<SignedIn>
  /** A passkey stands alone: it says who the person is. */
  loginWithPasskey(value: PasskeyLogin, origin: Origin): Promise<SignedIn>
  recover(value: RecoverInput, origin: Origin): Promise<SignedIn>
  /** What needs a fresh proof is possible in this session for some minutes. */
  prove(value: ProveInput, caller: Caller): Promise<void>
  logout(caller: Caller): Promise<void>
  /** Until when a browser may store the caller's messages: the session's expiry, in ms since 1970. Null if policy forbids it. */
  storeUntil(caller: Caller): number | null
  /** The session's end, once it is near enough for a warning; otherwise null. */
  endsSoonAt(caller: Caller): number | null
  /** When the caller's session was created, in ms since 1970. */
  signedInAt(caller: Caller): number | null
  /** Identity providers that the caller's account is linked to; empty for a local account. */
  providers(caller: Caller): IdentityProvider[]
  needsDevice(caller: Caller): boolean
  languages(caller: Caller): AccountLanguages
  setLanguage(value: LanguageInput, caller: Caller): Promise<void>
  credentials(caller: Caller): Credential[]
  changePassword(value: ChangePasswordInput, caller: Caller): Promise<void>
  /** Replaces all of the caller's codes. */
  renewRecoveryCodes(
    value: { password?: string | undefined },
    caller: Caller,
  ): Promise<{ recoveryCodes: string[] }>
  sessions(caller: Caller): Promise<SessionView[]>
  endSession(value: { id: string }, caller: Caller): Promise<void>
}
