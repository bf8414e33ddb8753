import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { AlertConfig, MailRelay } from '@holdfast/api/contract/alerts'
import { SMTPServer } from 'smtp-server'

/** The calls that both a recording and an opened fixture offer. */
interface Owner {
  query<T>(procedure: string): Promise<T>
  mutate(procedure: string, input: object): Promise<unknown>
}

/** Changes the notification settings, based on their current version. */
export async function changeAlerts(owner: Owner, procedure: string, input: object): Promise<void> {
  const { version } = await owner.query<AlertConfig>('alerts.config')
  await owner.mutate(procedure, { version, ...input })
}

export interface TestRelay extends Disposable {
  settings: MailRelay
  received: { to: string; messageId: string }[]
}

/** A mail relay without TLS. @param deferred a recipient whose mailbox is full */
export async function startMailRelay(deferred?: string): Promise<TestRelay> {
  const received: TestRelay['received'] = []
  const mailboxFull = Object.assign(new Error('Mailbox full'), { responseCode: 452 })
  const server = new SMTPServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    disableReverseLookup: true,
    closeTimeout: 100,
    onRcptTo: ({ address }, _session, done) => done(address === deferred ? mailboxFull : null),
    onData: async (stream, { envelope }, done) => {
      const messageId = /^Message-ID:\s+(\S+)/m.exec(await text(stream))?.[1] ?? ''
      for (const { address } of envelope.rcptTo) received.push({ to: address, messageId })
      done()
    },
  }).on('error', () => {})
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.server.address() as AddressInfo
  const from = 'holdfast@kaldvik.internal'
  return {
    settings: { host: '127.0.0.1', port, security: 'none', ca: null, from, user: null },
    received,
    [Symbol.dispose]: () => server.close(),
  }
}
