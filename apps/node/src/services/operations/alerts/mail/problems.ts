/** Explains why a mail was not submitted. Messages name the fields of the mail relay's form, and quote only the relay's own replies. */

import type { MailRelay } from '@holdfast/api/contract/alerts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg, type NodeText } from '@holdfast/api/contract/node-text'
import { quote } from '../../../../trust/certificate-problem.ts'

export type Phase = 'connect' | 'greeting' | 'login' | 'transfer'

/** The fields that nodemailer adds to an error. */
export interface SmtpError extends Error {
  code?: string
  originalCode?: string
  command?: string
  response?: string
  responseCode?: number
  recipient?: string
  rejectedErrors?: SmtpError[] | undefined
}

export class MailError extends HoldfastError {
  /** A 5xx reply: repeating the mail is useless until a setting changes, here or on the relay. */
  readonly isPermanent: boolean

  constructor(
    message: NodeText,
    { isPermanent = false, cause }: { isPermanent?: boolean; cause?: Error } = {},
  ) {
    super('bad-request', message, { cause })
    this.isPermanent = isPermanent
  }
}

export const silentRelayAdvice = msg`Check the relay’s load, and that "Encryption" matches "Port".`

export function explainSmtpError(error: SmtpError, phase: Phase, relay: MailRelay): MailError {
  const { host, port } = relay
  const address = `${host.includes(':') ? `[${host}]` : host}:${port}`
  if (/^[^:]+:\d+$/.test(host))
    return new MailError(
      msg`The mail relay's address ${host} includes a port. Enter the port under "Port".`,
      {
        cause: error,
      },
    )
  const problem = error.responseCode
    ? replyProblem(error, phase, address)
    : connectionProblem(error, phase, relay, address)
  const isPermanent = (error.responseCode ?? 0) >= 500
  return new MailError(problem, { isPermanent, cause: error })
}

function replyProblem(
  { command, response = '', responseCode = 0 }: SmtpError,
  phase: Phase,
  address: string,
): NodeText {
  const reply = quote(response)
  if (command === 'STARTTLS')
    return msg`The mail relay ${address} does not offer STARTTLS ("${reply}"). Change "Encryption" or "Port".`
  if (responseCode < 400)
    return msg`The mail relay ${address} sent an unexpected reply ("${reply}"). Check "SMTP server" and "Port".`
  if (responseCode < 500)
    return msg`The mail relay ${address} is temporarily unavailable ("${reply}"). Check the relay’s log.`
  if (phase === 'login')
    return msg`The mail relay ${address} rejected the sign-in ("${reply}"). Check "User name" and "Password".`
  if (responseCode === 530)
    return msg`The mail relay ${address} requires encryption or a sign-in ("${reply}"). Check "Encryption", "User name" and "Password".`
  if (phase === 'greeting')
    return msg`The mail relay ${address} refused this node ("${reply}"). Allow the node’s address on the relay.`
  if (command === 'MAIL FROM')
    return msg`The mail relay ${address} rejected the sender ("${reply}"). Check "Sender address".`
  return msg`The mail relay ${address} rejected the mail ("${reply}"). Check "Sender address" and the relay’s filters.`
}

function connectionProblem(
  { code, originalCode = '' }: SmtpError,
  phase: Phase,
  relay: MailRelay,
  address: string,
): NodeText {
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return msg`The mail relay ${address} has a host name that does not resolve. Check "SMTP server", or enter the IP address.`
  if (code === 'ECONNREFUSED')
    return msg`The mail relay ${address} refused the connection. Check "Port", and that the relay is running.`
  if (phase === 'connect')
    return msg`The mail relay ${address} is unreachable. Check "SMTP server", "Port" and the firewall.`
  if (code === 'ETIMEDOUT') return msg`The mail relay ${address} did not answer in time. ${silentRelayAdvice}`
  if (/ALERT|UNSUPPORTED_PROTOCOL|TOO_SMALL/.test(originalCode))
    return msg`The mail relay ${address} failed the TLS handshake. It must offer TLS 1.2 or later and must not require a client certificate. Otherwise, change "Encryption".`
  if (phase !== 'greeting')
    return msg`The mail relay ${address} closed the connection before it accepted the mail. Check the relay’s log.`
  if (relay.security === 'tls')
    return msg`The mail relay ${address} does not use TLS on this port. Set "Encryption" to STARTTLS, or change "Port" (usually 465 for TLS).`
  return msg`The mail relay ${address} did not start an SMTP session. Check "Port", and that "Encryption" matches it.`
}
