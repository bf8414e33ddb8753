import { createHash, hash, randomBytes, timingSafeEqual } from 'node:crypto'

/** 256 bits: guessing is hopeless, so a plain hash protects a stored token as well as a slow one would. */
const tokenBytes = 32
const tokenPattern = /^(?:hf_)?[A-Za-z0-9_-]{43}$/
/** The prefix of a program's token, which makes the token recognizable when it is found in a file. */
const programPrefix = 'hf_'

/** Begins a browser's failover token. No other token contains a dot. */
export const failoverPrefix = 'failover.'

export const isFailoverToken = (text: string): boolean => text.startsWith(failoverPrefix)

export interface NewToken {
  /** 43 characters of base64url, behind a program's prefix; shown to its owner once and never stored. */
  token: string
  /** SHA-256 of the token, hex: what the database keeps. */
  hash: string
}

export const newSessionToken = (): NewToken => newToken('')
export const newProgramToken = (): NewToken => newToken(programPrefix)

function newToken(prefix: string): NewToken {
  const token = `${prefix}${randomBytes(tokenBytes).toString('base64url')}`
  return { token, hash: hashToken(token) }
}

/** SHA-256 of the token's text, hex. */
export function hashToken(token: string): string {
  return hash('sha256', token)
}

/** Lets an edge node recognize a token without holding its hash, which is the proof that the core asks for. */
export const verifierOf = (tokenHash: string): string => `verifier ${hash('sha256', tokenHash)}`

/** Whether the text has the form of a session token, so that anything else is refused before it is hashed. */
export function isSessionToken(text: string): boolean {
  return tokenPattern.test(text)
}

/** Whether the text has the prefix of a program's token, even if the rest is truncated. */
export const looksLikeProgramToken = (text: string): boolean => text.startsWith(programPrefix)

/** Compares 2 secrets in constant time, revealing neither where they differ nor whether their lengths do. */
export function secretsEqual(a: string, b: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(a), digest(b))
}
