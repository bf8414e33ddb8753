/** A pager's password, and the values that are derived from its hash. */
import { createHmac, hash, randomInt } from 'node:crypto'
import { plainName } from '@holdfast/api/contract/name-text'
import { pagerTopicPrefix } from '@holdfast/api/contract/pager-link'
import { hashToken } from '../../../trust/tokens.ts'

/** Letters only, so a phone stays on one keyboard page; without i, l and o. */
const alphabet = 'abcdefghjkmnpqrstuvwxyz'
/** 20 letters are 90 bits, so a fast hash protects the stored password. */
const groups = 5
const groupLength = 4
const topicLength = 12

const letter = (number: number): string => alphabet.charAt(number % alphabet.length)
const randomGroup = () =>
  Array.from({ length: groupLength }, () => letter(randomInt(alphabet.length))).join('')

export const newPagerPassword = (): string => Array.from({ length: groups }, randomGroup).join('-')

/**
 * Ignores case, and hyphens and spaces in the password. No session token contains a space, so none has this hash. The user name is
 * stored nowhere else, so the pager keeps working if its owner is renamed.
 */
export const credentialHash = (user: string, password: string): string =>
  hashToken(`pager ${password.toLowerCase().replace(/[\s-]/g, '')} ${plainName(user.trim())}`)

/** Stands in for a key's thumbprint. No key has it, so no DPoP proof can name a pager. */
export const thumbprintOf = (credential: string): string =>
  hash('sha256', `thumbprint ${credential}`, 'base64url')

export const topicOf = (thumbprint: string): string =>
  pagerTopicPrefix +
  [...hash('sha256', `topic ${thumbprint}`, 'buffer').subarray(0, topicLength)].map(letter).join('')

export const tokenKeyOf = (credential: string): string =>
  createHmac('sha256', credential).update('token key').digest('hex')
