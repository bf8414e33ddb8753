import { getCACertificates } from 'node:tls'
import type { MailRelay } from '@holdfast/api/contract/alerts'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { oneLine } from '@holdfast/api/contract/printable'

const mailLimits = { timeoutMs: 10_000, reasonChars: 250 } as const

export interface Mail {
  to: readonly string[]
  subject: string
  text: string
}

export interface MailAccess {
  relay: MailRelay
  password: string | null
  /** PEM of the facility's CA. */
  facilityCa: string
}

/**
 * Submits one mail. With `starttls`, a relay that does not offer it gets neither the password nor the mail.
 * @returns the recipients that the relay rejected, if it accepted at least 1
 * @throws HoldfastError `bad-request`, with the relay's answer or the network error
 */
export async function sendMail({ relay, password, facilityCa }: MailAccess, mail: Mail): Promise<string[]> {
  const { createTransport } = await import('nodemailer')
  const { host, port, security, user, from } = relay
  const ca = [...getCACertificates('default'), ...getCACertificates('system'), facilityCa]
  const transport = createTransport({
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: { ca: [...new Set(relay.ca === null ? ca : [...ca, relay.ca])] },
    ...(user !== null && password !== null && { auth: { user, pass: password } }),
    dnsTimeout: mailLimits.timeoutMs,
    connectionTimeout: mailLimits.timeoutMs,
    greetingTimeout: mailLimits.timeoutMs,
    socketTimeout: mailLimits.timeoutMs,
    disableFileAccess: true,
    disableUrlAccess: true,
  })
  try {
    // RFC 3834: the header stops out-of-office replies.
    const headers = { 'Auto-Submitted': 'auto-generated' }
    const { rejected = [] } = await transport.sendMail({ ...mail, to: [...mail.to], from, headers })
    return rejected.map(String)
  } catch (error) {
    const reason = oneLine((error as Error).message).slice(0, mailLimits.reasonChars)
    throw new HoldfastError('bad-request', `Sending mail through ${host}:${port} failed: ${reason}`)
  } finally {
    transport.close()
  }
}
