/** Errors in the page's language. An error without a translation gets a general text by its code. */
import type { Refusal } from '@holdfast/api/client/errors'
import { type ErrorCode, HoldfastError } from '@holdfast/api/contract/errors'
import { t } from '@lingui/core/macro'
import { language } from '../i18n.ts'
import { renderNodeText } from './node-text.ts'
import { translateText } from './translate-text.ts'

const textsByCode = (): Partial<Record<string, string>> =>
  ({
    'bad-request': t`The node rejected the input.`,
    'too-large': t`The message or file exceeds a size limit.`,
    unauthenticated: t`Sign in again.`,
    'session-ended': t`Sign in again.`,
    'wrong-credentials': t`Check your input and try again.`,
    'wrong-code': t`Check your input and try again.`,
    'code-needed': t`Enter a code from your authenticator app to continue.`,
    'passkey-needed': t`Use your passkey to continue.`,
    'locked-out': t`Wait, or ask an administrator to unlock your account.`,
    'rate-limited': t`Wait a moment and try again.`,
    busy: t`Wait a moment and try again.`,
    'shutting-down': t`Wait a moment and try again.`,
    'device-pending': t`This browser is enrolled. Give its approval code to an administrator.`,
    'device-required': t`Enrol this browser and give its approval code to an administrator.`,
    'device-revoked': t`Its key is permanently rejected. Forget the key to enrol this browser again with a new one.`,
    'proof-invalid': t`Sign in again.`,
    'must-change-password': t`Your password was set by someone else`,
    'factor-required': t`Add a second factor to continue`,
    'proof-needed': t`This action is privileged or cannot be undone.`,
    forbidden: t`You do not have permission to do this.`,
    'not-found': t`The item does not exist, or you cannot access it.`,
    conflict: t`The request conflicts with the current state.`,
    'weak-password': t`Easy to guess. Try 4 random words.`,
    'not-member': t`You may have left it or been removed from it. Choose another channel from the list.`,
    'channel-archived': t`This channel is archived. You can read and search it, but no one can post.`,
    'too-many': t`The request exceeds a limit.`,
    'disk-full': t`Tell an administrator.`,
    internal: t`Try again. If the problem persists, tell an administrator.`,
    'read-only': t`Try again. If the problem persists, tell an administrator.`,
    'no-quorum': t`Try again. If the problem persists, tell an administrator.`,
  }) satisfies Partial<Record<ErrorCode, string>>

/** Each of these codes has many causes, which only the node's message tells apart. */
const ambiguousCodes: ReadonlySet<string> = new Set<ErrorCode>([
  'bad-request',
  'too-large',
  'proof-invalid',
  'forbidden',
  'not-found',
  'conflict',
  'too-many',
  'busy',
  'disk-full',
  'internal',
  'read-only',
  'no-quorum',
])

export function errorText({ code, message, text }: Refusal): string {
  if (language === 'en') return message
  // The client library and the contract's schemas write plain English.
  const translated = text ? renderNodeText(text) : translateText(message)
  const general = textsByCode()[code]
  if (translated !== message || general === undefined) return translated
  // U+2068 and U+2069 isolate the English from right-to-left text.
  return ambiguousCodes.has(code) ? `${general} \u2068(${message})\u2069` : general
}

/** The message of a thrown value, in the page's language where possible. */
export function messageOf(error: unknown): string {
  if (error instanceof HoldfastError) return errorText(error)
  return error instanceof Error ? translateText(error.message) : String(error)
}
