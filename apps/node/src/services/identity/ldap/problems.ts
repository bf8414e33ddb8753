/** Explains network errors and LDAP result codes. */

import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { quote } from '../../../trust/certificate-problem.ts'
import { type LdapError, ldapError } from './ldap-error.ts'

export type Phase = 'connect' | 'starttls' | 'handshake' | 'request'

export interface LdapResult {
  status: number
  errorMessage: string
  /** From the password policy control of a bind. */
  policyError?: number | null
}

/** RFC 4511, appendix A. */
export const resultCodes = {
  success: 0,
  timeLimitExceeded: 3,
  sizeLimitExceeded: 4,
  strongerAuthRequired: 8,
  referral: 10,
  adminLimitExceeded: 11,
  confidentialityRequired: 13,
  constraintViolation: 19,
  noSuchObject: 32,
  invalidDnSyntax: 34,
  inappropriateAuthentication: 48,
  invalidCredentials: 49,
  insufficientAccessRights: 50,
  unwillingToPerform: 53,
} as const

const isOneOf = ({ status }: LdapResult, ...names: (keyof typeof resultCodes)[]): boolean =>
  names.some((name) => resultCodes[name] === status)

function detail({ status, errorMessage }: LdapResult): NodeText {
  const reason = quote(errorMessage.replaceAll('\0', '')).trim()
  return reason === '' ? msg`LDAP result ${status}` : msg`LDAP result ${status}: ${reason}`
}

const portAdvice = msg`Use ldaps:// for a TLS port (usually 636) and ldap:// for a StartTLS port (usually 389).`

export function timeoutError(phase: Phase, url: string, timeoutMs: number): LdapError {
  const seconds = timeoutMs / 1000
  const message = {
    connect: msg`${url} did not respond within ${seconds} s. Check the address and the firewall rules.`,
    starttls: msg`${url} accepted the connection, but did not answer StartTLS within ${seconds} s. ${portAdvice}`,
    handshake: msg`${url} accepted the connection, but did not answer the TLS handshake within ${seconds} s. ${portAdvice}`,
    request: msg`${url} did not answer a request within ${seconds} s. Check the server’s load and the network.`,
  }[phase]
  return ldapError('timeout', message)
}

export function closedError(phase: Phase, url: string): LdapError {
  if (phase === 'request')
    return ldapError(
      'closed',
      msg`${url} closed the connection before its answer was complete. Check the server’s log.`,
    )
  const problem =
    phase === 'starttls'
      ? msg`${url} did not answer StartTLS.`
      : msg`${url} did not complete the TLS handshake.`
  return ldapError('not-tls', joinTexts([problem, portAdvice, msg`Check that the server has a certificate.`]))
}

export function socketError(
  phase: Phase,
  url: string,
  { code = '', message, reason }: NodeJS.ErrnoException & { reason?: string },
): LdapError {
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return ldapError(
      'name',
      msg`The host name of ${url} does not resolve. Check the name and the node’s DNS settings.`,
    )
  if (code === 'ECONNREFUSED')
    return ldapError(
      'refused',
      msg`${url} refused the connection. Check the port and that the server is running.`,
    )
  if (phase === 'connect')
    return ldapError(
      'unreachable',
      msg`${url} is unreachable (${code || quote(message)}). Check the address and the route.`,
    )
  if (!/ALERT|UNSUPPORTED_PROTOCOL/.test(code)) return closedError(phase, url)
  return ldapError(
    'tls',
    msg`TLS with ${url} failed: ${quote(reason ?? message)}. The server must offer TLS 1.2 or later and must not require a client certificate.`,
  )
}

export const startTlsError = (url: string, result: LdapResult): LdapError =>
  ldapError(
    'tls-required',
    msg`${url} refused StartTLS (${detail(result)}). Holdfast sends passwords only over TLS. Install a certificate on the server.`,
  )

/** Whether the server rejected the account or its password, as opposed to failing. */
export const isBindRefusal = (result: LdapResult): boolean =>
  isOneOf(
    result,
    'invalidCredentials',
    'inappropriateAuthentication',
    'insufficientAccessRights',
    'constraintViolation',
    'unwillingToPerform',
  )

export type AccountState = 'password-expired' | 'logon-hours' | 'workstation' | 'disabled' | 'locked'

/** Active Directory puts a Windows error number into the diagnostic message. */
const activeDirectoryStates: Record<string, AccountState> = {
  '530': 'logon-hours',
  '531': 'workstation',
  '532': 'password-expired',
  '773': 'password-expired',
  '533': 'disabled',
  '701': 'disabled',
  '775': 'locked',
}

/** `passwordExpired`, `accountLocked` and `changeAfterReset`. The last comes with a successful bind. */
const policyStates: readonly AccountState[] = ['password-expired', 'locked', 'password-expired']

/** Why the account cannot be used, if the server's answer to a bind says so. */
export function accountState({ errorMessage, policyError }: LdapResult): AccountState | null {
  // The messages of 389 Directory Server and FreeIPA.
  if (/password retry limit|too many failed logins|permanently locked/i.test(errorMessage)) return 'locked'
  const number = /\bdata (\d{3})\b/.exec(errorMessage)?.[1] ?? ''
  return activeDirectoryStates[number] ?? policyStates[policyError ?? -1] ?? null
}

export function bindError(url: string, bindDn: string, result: LdapResult): LdapError {
  if (isOneOf(result, 'strongerAuthRequired', 'confidentialityRequired'))
    return ldapError(
      'tls-required',
      msg`${url} requires stronger protection than a password over this TLS connection (${detail(result)}). Allow simple binds over TLS on the server.`,
    )
  if (isOneOf(result, 'invalidDnSyntax'))
    return ldapError('bind', msg`${url} does not accept ${bindDn} as a bind DN. Enter the account’s full DN.`)
  if (!isBindRefusal(result)) return serverError(url, result)
  const advice = {
    'password-expired': msg`Its password has expired. Set a new one in the directory and here.`,
    disabled: msg`The account is disabled or has expired.`,
    locked: msg`The account is locked.`,
    'logon-hours': msg`Its logon hours do not include the present time.`,
    workstation: msg`It may sign in only at certain computers. Add the domain controllers to its list.`,
    wrong: msg`Check the bind DN and the bind password.`,
  }[accountState(result) ?? 'wrong']
  return ldapError('bind', msg`${url} rejected the bind account ${bindDn}. ${advice}`)
}

export function searchError(url: string, base: string, result: LdapResult): LdapError {
  if (isOneOf(result, 'noSuchObject', 'invalidDnSyntax', 'referral'))
    return ldapError(
      'base-not-found',
      msg`${base} does not exist on ${url}, or the bind account may not read it. Check the DN.`,
    )
  if (isOneOf(result, 'sizeLimitExceeded', 'adminLimitExceeded', 'timeLimitExceeded'))
    return ldapError(
      'partial',
      msg`${url} returned only part of ${base} (${detail(result)}). Raise the server’s size and time limits for the bind account.`,
    )
  return serverError(url, result)
}

export const serverError = (url: string, result: LdapResult): LdapError =>
  ldapError('server', msg`${url} reported an error (${detail(result)}). Check the server’s log.`)
