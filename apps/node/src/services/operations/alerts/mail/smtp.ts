/**
 * Submits one mail over its own SMTP connection (RFC 5321):
 *
 * 1. Connect, wait for the greeting and negotiate TLS. A relay that lacks the configured encryption gets nothing but EHLO.
 * 2. Verify the certificate.
 * 3. Authenticate, if the relay offers it.
 * 4. Send the envelope and the message. The relay accepts, defers or rejects each recipient by itself.
 */

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { MailRelay } from '@holdfast/api/contract/alerts'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { caFingerprints, certificateProblem, quote } from '../../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../../trust/tls-client.ts'
import { explainSmtpError, MailError, type Phase, type SmtpError } from './problems.ts'

/** Section 4.5.3.2. Giving up before the reply to the message's end would deliver the mail twice. */
export const smtpTimeouts = { connectMs: 30_000, greetingMs: 5 * 60_000, replyMs: 10 * 60_000 } as const

export interface Mail {
  /** The left part of the Message-ID, by which mailboxes detect a repeat. */
  id: string
  /** The To header. */
  to: readonly string[]
  subject: string
  text: string
}

export interface MailAccess {
  relay: MailRelay
  password: string | null
  /** PEM of the facility's CA. */
  facilityCa: string
  nowMs: number
}

export interface Refusal {
  recipient: string
  reply: string
  /** A 5xx reply; the same request must not be repeated (section 4.2.1). */
  isPermanent: boolean
}

/**
 * @returns the recipients that did not get the mail
 * @throws MailError if the failure concerns all recipients; the signal's reason
 */
export async function sendMail(
  access: MailAccess,
  mail: Mail,
  { recipients, signal }: { recipients: readonly string[]; signal: AbortSignal },
): Promise<Refusal[]> {
  const { default: SmtpConnection } = await import('nodemailer/lib/smtp-connection')
  const { relay, password, facilityCa } = access
  const { host, port, security, user, from, ca } = relay
  const message = await compose(from, mail)
  signal.throwIfAborted()
  const socket = connect({ host, port }).on('error', () => {})
  const smtp = new SmtpConnection({
    host,
    port,
    connection: socket,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: tlsClientOptions({
      host,
      extraCas: ca === null ? [facilityCa] : [facilityCa, ca],
      callerVerifies: true,
    }),
    // The library counts the greeting and the TLS handshake against both.
    connectionTimeout: smtpTimeouts.greetingMs,
    greetingTimeout: smtpTimeouts.greetingMs,
    socketTimeout: smtpTimeouts.replyMs,
  })
  const failed = Promise.withResolvers<never>()
  failed.promise.catch(() => {})
  const abort = () => failed.reject(signal.reason)
  const step = <Result>(start: (done: (error?: Error | null, result?: Result) => void) => void) =>
    Promise.race([
      failed.promise,
      new Promise<Result | undefined>((resolve, reject) =>
        start((error, result) => (error ? reject(error) : resolve(result))),
      ),
    ])
  signal.addEventListener('abort', abort)
  smtp.on('error', failed.reject)
  let phase: Phase = 'connect'
  try {
    await Promise.race([failed.promise, connected(socket)])
    phase = 'greeting'
    await step((done) => smtp.connect(done))
    if (security !== 'none') verifyCertificate(smtp._socket, access)
    phase = 'login'
    if (user !== null && password !== null && smtp.allowsAuth)
      await step((done) => smtp.login({ user, pass: password }, done))
    phase = 'transfer'
    const sent = await step<Pick<SmtpError, 'rejectedErrors'>>((done) =>
      smtp.send({ from, to: [...recipients] }, message, done),
    ).catch((error: SmtpError) => {
      // The library throws if no recipient was accepted.
      if (error.rejectedErrors === undefined) throw error
      return error
    })
    smtp.quit()
    return (sent?.rejectedErrors ?? []).map(refusalOf)
  } catch (error) {
    signal.throwIfAborted()
    throw error instanceof MailError ? error : explainSmtpError(error as SmtpError, phase, relay)
  } finally {
    signal.removeEventListener('abort', abort)
    smtp.close()
    // Lets QUIT leave, without waiting for a relay that never closes.
    if (phase === 'transfer' && !signal.aborted) socket.unref()
    else socket.destroy()
  }
}

const connected = (socket: Socket) =>
  once(socket, 'connect', { signal: AbortSignal.timeout(smtpTimeouts.connectMs) })

async function compose(from: string, { id, to, subject, text }: Mail): Promise<Buffer> {
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer')
  const messageId = `<${id}@${from.slice(from.lastIndexOf('@') + 1)}>`
  // RFC 3834: the header stops out-of-office replies.
  const headers = { 'Auto-Submitted': 'auto-generated' }
  return await new MailComposer({ from, to: [...to], subject, text, messageId, headers }).compile().build()
}

function verifyCertificate(socket: unknown, { relay: { host, ca }, nowMs }: MailAccess): void {
  if (!(socket instanceof TLSSocket))
    throw new MailError(msg`The mail relay did not start TLS. Check "Encryption" and "Port".`)
  if (socket.authorized) return
  // Node checks the name last, so the certificate is valid otherwise.
  const isOtherName = String(socket.authorizationError) === 'ERR_TLS_CERT_ALTNAME_INVALID'
  if (isOtherName && caFingerprints(ca).includes(socket.getPeerCertificate().fingerprint256)) return
  const { code, text } = certificateProblem(socket, { host, noun: 'mail relay' }, nowMs)
  const advice: Partial<Record<typeof code, NodeText>> = {
    'unknown-ca': msg`Enter it, or the relay’s own certificate, in "CA certificate".`,
    'wrong-host': msg`Change "SMTP server", or enter the relay’s own certificate in "CA certificate".`,
  }
  throw new MailError(joinTexts([text, advice[code] ?? []].flat()))
}

const refusalOf = ({ recipient = '', response = '', responseCode = 0 }: SmtpError): Refusal => ({
  recipient,
  reply: quote(response),
  // Section 4.5.3.1.10: 552 at this step means too many recipients, and counts as 452.
  isPermanent: responseCode >= 500 && responseCode !== 552,
})
