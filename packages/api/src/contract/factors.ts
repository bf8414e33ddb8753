/** Second factors: what people show beside their password. Inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { HoldfastError } from './errors.ts'
import { factorDemands } from './factor-demands.ts'
import { limits } from './limits.ts'
import { displayNameSchema, idSchema, roleSchema } from './names.ts'
import {
  type AddPasskey,
  type PageInput,
  type PasskeyCreation,
  type PasskeyRequest,
  passkeyResponse,
} from './passkeys.ts'

export { type FactorDemand, type FactorDue, factorDemands } from './factor-demands.ts'

/** `code`: one-time codes of an app (RFC 6238); `passkey`: a key of a device, a browser or a stick (WebAuthn). */
export type FactorKind = 'code' | 'passkey'

/** Demands by role, and by id of a group; the strictest counts. */
export const factorRules = z
  .record(z.string(), z.enum(factorDemands))
  .refine((rules) => Object.keys(rules).length <= limits.listRows, 'has too many groups')
  .refine(
    (rules) => Object.keys(rules).every((of) => roleSchema.or(idSchema).safeParse(of).success),
    'has a key that is neither a role nor a group ID',
  )

export const factorRequired = () =>
  new HoldfastError(
    'factor-required',
    'The grace period for adding a second factor has ended. Add one first, in the browser or with holdfast factor add.',
  )

/** Digits as an app shows them, with or without a gap. */
const codeSchema = z
  .string()
  .transform((typed) => typed.replaceAll(/\s/g, ''))
  .pipe(z.string().regex(/^\d{6}$/, 'must have 6 digits'))

/** What can be typed; a recovery code stands for any factor that is lost. */
export const typedFactor = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('code'), code: codeSchema }),
  z.object({ kind: z.literal('recovery-code'), code: z.string().min(1).max(limits.nameLength) }),
])

/** Both say who the person is, and so need no name and no password. */
const passkeyProof = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('passkey'), passkey: passkeyResponse }),
  /** A passkey that was shown in a browser to a terminal's request (`terminals.answer`). */
  z.object({ kind: z.literal('ticket'), ticket: z.string().max(1000) }),
])
export type PasskeyProof = z.infer<typeof passkeyProof>

/** What a person shows besides the password. */
export const factorProof = z.discriminatedUnion('kind', [...typedFactor.options, ...passkeyProof.options])
export type FactorProof = z.infer<typeof factorProof>

export const passkeyLoginInput = z.object({
  factor: passkeyProof,
  /** As at `auth.login`. */
  proof: z.string().max(4096).optional(),
  cookie: z.boolean().default(false),
})
export type PasskeyLogin = z.infer<typeof passkeyLoginInput>

/** 160 bits, as RFC 4226 recommends, in base 32 without padding. */
export const codeSecretSchema = z.string().regex(/^[A-Z2-7]{32}$/, 'must be 32 Base32 characters')

export const addCodeInput = z.object({
  name: displayNameSchema,
  /** Made by the client that shows it to the app, so that it crosses the network once. */
  secret: codeSecretSchema,
  /** Shows that the app has the secret and a usable clock. */
  code: codeSchema,
})
export type AddCode = z.infer<typeof addCodeInput>

export interface FactorView {
  id: string
  kind: FactorKind
  name: string
  /** Passkeys work on the pages of this name and below it; null for others. */
  site: string | null
  createdAt: number
  usedAt: number | null
}

export interface FactorsApi {
  mine(caller: Caller): { factors: FactorView[]; recoveryCodesLeft: number; hasPassword: boolean }
  addCode(value: AddCode, caller: Caller): Promise<FactorView>
  newPasskey(page: PageInput, caller: Caller): PasskeyCreation
  addPasskey(value: AddPasskey, caller: Caller): Promise<FactorView>
  passkeyRequest(page: PageInput): PasskeyRequest
  /** From then on a passkey is the only way in. */
  dropPassword(caller: Caller): Promise<void>
  remove(value: { id: string }, caller: Caller): Promise<void>
}

/** What an app reads from the QR code (Key URI Format of Google Authenticator, which the others took over). */
export function codeAppUri({
  facility,
  person,
  secret,
}: {
  facility: string
  person: string
  secret: string
}): string {
  const [issuer, label] = [facility, `${facility}:${person}`].map(encodeURIComponent)
  return `otpauth://totp/${label}?secret=${secret}&issuer=${issuer}`
}

const base32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'

export function newCodeSecret(): string {
  // 256 is a multiple of 32, so that the low five bits of a random byte are evenly spread.
  return Array.from(crypto.getRandomValues(new Uint8Array(32)), (byte) => base32.charAt(byte & 31)).join('')
}
