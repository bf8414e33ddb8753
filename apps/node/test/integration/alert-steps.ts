/** An SMTP server on loopback, and the delivery rules that use it. */
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { AlertRuleSave, MailRelay } from '@holdfast/api/contract/alerts'
import PostalMime from 'postal-mime'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import { onTestFinished } from 'vitest'
import { createAuthority, createKeyPair, issueNodeCertificate } from '../../src/trust/ca.ts'
import type { Person } from '../harness.ts'

const siteCa = await createAuthority({ facility: 'Site', permitted: null, nowMs: Date.now() })
export const password = 'relay-secret-1234'
export const grey = 'grey@site'

export async function smtpServer(options: SMTPServerOptions = {}) {
  const { publicKey, privateKey: key } = createKeyPair()
  const names = { nodeName: 'mail', hostnames: [], ipAddresses: ['127.0.0.1'] }
  const { certificate: cert } = await issueNodeCertificate(siteCa, { ...names, publicKey, nowMs: Date.now() })
  const mails: string[] = []
  const greyMails: string[] = []
  const server = new SMTPServer({
    key,
    cert,
    closeTimeout: 100,
    disableReverseLookup: true,
    onAuth: (auth, _session, done) =>
      auth.password === password ? done(null, { user: 'holdfast' }) : done(new Error('Wrong password')),
    onData: async (stream, { envelope }, done) => {
      const { subject, text: body } = await PostalMime.parse(await text(stream))
      for (const { address } of envelope.rcptTo)
        (address === grey ? greyMails : mails).push(`${subject}\n${body}`)
      done()
    },
    ...options,
  })
  // Clients that distrust the certificate hang up.
  server.on('error', () => {})
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done))
  onTestFinished(() => new Promise<void>((done) => server.close(done)))
  const { port } = server.server.address() as AddressInfo
  const relay: MailRelay = {
    host: '127.0.0.1',
    port,
    security: 'starttls',
    ca: siteCa.certificate,
    from: 'holdfast@site',
    user: 'holdfast',
  }
  return { relay, mails, greyMails }
}

export const versionOf = async ({ api }: Person) => (await api.alerts.config.query()).version

export async function addRule(person: Person, target: AlertRuleSave['rule']['target']): Promise<string> {
  const rule = { name: 'Ops', minLevel: 'info', delaySeconds: 0, target } as const
  const { rules } = await person.api.alerts.saveRule.mutate({ version: await versionOf(person), rule })
  return rules.at(-1)?.id ?? ''
}

export const setRelay = async (person: Person, relay: MailRelay, secret?: string) =>
  person.api.alerts.setRelay.mutate({ version: await versionOf(person), relay, password: secret })
