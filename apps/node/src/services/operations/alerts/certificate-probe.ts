/** Reads the certificate chain of one of the site's servers. It sends no data or credentials, so the chain need not be trusted. */
import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { connect, TLSSocket } from 'node:tls'
import { chainOf } from '../../../trust/certificate-problem.ts'

const timeoutMs = 10_000

export interface TlsServer {
  host: string
  port: number
  /** An SMTP server that begins without TLS. */
  usesStartTls?: boolean
}

/** @returns the server's own certificate first; null if the handshake failed */
export async function fetchChain(
  { host, port, usesStartTls }: TlsServer,
  signal: AbortSignal,
): Promise<X509Certificate[] | null> {
  const { default: SmtpConnection } = usesStartTls
    ? await import('nodemailer/lib/smtp-connection')
    : { default: null }
  if (signal.aborted) return null
  const { promise, resolve } = Promise.withResolvers<unknown>()
  const fail = () => resolve(null)
  const tls = { rejectUnauthorized: false, ...(isIP(host) === 0 && { servername: host }) }
  const smtp = SmtpConnection && new SmtpConnection({ host, port, secure: false, requireTLS: true, tls })
  smtp?.on('error', fail).connect(() => resolve(smtp._socket))
  const direct = smtp ? null : connect({ host, port, ...tls }, () => resolve(direct)).on('error', fail)
  const timer = setTimeout(fail, timeoutMs)
  signal.addEventListener('abort', fail)
  try {
    const socket = await promise
    if (!(socket instanceof TLSSocket)) return null
    return [...chainOf(socket.getPeerCertificate(true))].flatMap(({ raw }) =>
      raw ? [new X509Certificate(raw)] : [],
    )
  } finally {
    clearTimeout(timer)
    signal.removeEventListener('abort', fail)
    smtp?.close()
    direct?.destroy()
  }
}
