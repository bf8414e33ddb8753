import { once } from 'node:events'
import { inEnglish, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { SMTPServerDataStream, SMTPServerSession } from 'smtp-server'
import { Decoder, tooLargeNote } from '../../../platform/decoder.ts'
import { deviceTls, maxConnections, strangerLimits } from './device-server.ts'
import type { DropReason } from './drops.ts'
import { alarmOfMail } from './mail-content.ts'
import { deviceBoundary, type Protocol, type ProtocolIntake, takeUnreadable } from './protocol.ts'
import { DeviceSmtpServer } from './smtp-dialect.ts'

const mailLimits = {
  bytes: 25 * 1024 * 1024,
  /** Of all mails that are being received or stored. */
  bufferedBytes: 100 * 1024 * 1024,
  /** A mail up to this size is accepted even when that buffer is full. */
  smallBytes: 64 * 1024,
  /** The start of a mail that is shown if it cannot be parsed. */
  rawBytes: 4096,
  recipients: 100,
} as const

const malformedNote = msg`The mail cannot be parsed, so its start is shown as it was sent.`

/** Refusals that are counted where they are decided. The library words all others. */
const busyText = msg`Too many large mails are being received. Try again.`
const refusals = {
  unknown: [554, 'No device with this address is known.'],
  connections: [421, 'This address has too many connections.'],
  tooLarge: [552, `The mail is larger than ${mailLimits.bytes / 1024 ** 2} MB.`],
  unreadable: [554, 'The mail cannot be parsed.'],
  busy: [452, inEnglish(busyText)],
  notStored: [451, 'The mail could not be stored. Try again.'],
  failed: [421, 'Internal error. Try again.'],
} as const
/** An idle connection keeps a stopped process alive for this long. Waiting mails are confirmed before. */
const closeTimeoutMs = 5000
type Refusal = keyof typeof refusals

function errorOf(refusal: Refusal): Error {
  const [responseCode, text] = refusals[refusal]
  return Object.assign(new Error(text), { responseCode })
}

/** Mail of devices, to any address: `alarms@…` is for the channel alarms. It is accepted when it is stored or spooled; otherwise the device tries again. */
export const takeMail: Protocol = async ({ port, host, intake, trust, logger }) => {
  const receiver = new MailReceiver(intake)
  const boundaryOf = (address: string, end: () => void) =>
    deviceBoundary({ intake, logger }, 'smtp', address, end)
  /** The sessions of unknown addresses, which may go as far as naming their sender. */
  const strangers = new Set<string>()
  const admitStranger = (id: string, address: string): boolean => {
    if (strangers.size >= strangerLimits.connections || !intake.wantsName(address)) return false
    strangers.add(id)
    setTimeout(() => {
      for (const each of server.connections) if (each.id === id) each._socket.destroy()
      strangers.delete(id)
    }, strangerLimits.ms).unref()
    return true
  }
  const server: DeviceSmtpServer = new DeviceSmtpServer(
    {
      ...deviceTls(trust),
      closeTimeout: closeTimeoutMs,
      disableReverseLookup: true,
      maxClients: maxConnections.all,
      maxRecipients: mailLimits.recipients,
      size: mailLimits.bytes,
      onConnect: ({ id, remoteAddress }, done) =>
        boundaryOf(remoteAddress, () => done(errorOf('failed'))).run(() => {
          if (!intake.knows(remoteAddress))
            return done(admitStranger(id, remoteAddress) ? null : errorOf('unknown'))
          const own = [...server.connections].filter((each) => each.remoteAddress === remoteAddress)
          if (own.length > maxConnections.ofAddress) {
            intake.drop(remoteAddress, 'too-many-connections', 'a new connection was refused')
            return done(errorOf('connections'))
          }
          server.updateSecureContext(deviceTls(trust))
          done()
        }),
      onMailFrom: ({ address }, { id, remoteAddress }, done) =>
        boundaryOf(remoteAddress, () => done(errorOf('failed'))).run(() => {
          if (!strangers.has(id)) return done()
          intake.refusedName(remoteAddress, address)
          done(errorOf('unknown'))
        }),
      onData: (stream, session, done) =>
        boundaryOf(session.remoteAddress, () => done(errorOf('failed'))).run(async () => {
          const refusal = await receiver.receive(stream, session)
          done(refusal && errorOf(refusal))
        }),
    },
    (address, code, text) => {
      if (Object.values(refusals).some(([, own]) => own === text)) return
      if (code !== 552) return intake.drop(address, 'refused-envelope', `${code} ${text}`)
      boundaryOf(address, () => {}).run(() =>
        takeUnreadable(intake, address, { text: '(mail)', note: tooLargeNote }, [
          'too-large',
          `${code} ${text}`,
        ]),
      )
    },
    (socket) => boundaryOf(socket.remoteAddress ?? '', () => socket.destroy()),
  )
  // Such as a failed TLS handshake.
  server.on('error', (error: Error & { remoteAddress?: string }) => {
    if (error.remoteAddress === undefined) logger.debug({ err: error }, 'a mail was not accepted')
    else intake.drop(error.remoteAddress, 'malformed', error.message)
  })
  server.listen(port, host)
  await once(server.server, 'listening')
  return () => server.close()
}

class MailReceiver {
  readonly #intake: ProtocolIntake
  #bufferedBytes = 0

  constructor(intake: ProtocolIntake) {
    this.#intake = intake
  }

  /** @returns null once the mail is stored */
  async receive(
    stream: SMTPServerDataStream,
    { remoteAddress, envelope }: SMTPServerSession,
  ): Promise<Refusal | null> {
    const chunks: Buffer[] = []
    let bytes = 0
    let isBusy = false
    try {
      for await (const chunk of stream as AsyncIterable<Buffer>) {
        isBusy ||=
          bytes + chunk.length > mailLimits.smallBytes && this.#bufferedBytes > mailLimits.bufferedBytes
        if (isBusy || stream.sizeExceeded) continue
        chunks.push(chunk)
        bytes += chunk.length
        this.#bufferedBytes += chunk.length
      }
      if (isBusy && !stream.sizeExceeded) {
        this.#intake.drop(remoteAddress, 'not-stored', busyText)
        return 'busy'
      }
      const to = envelope.rcptTo.map(({ address }) => address.replace(/@.*$/, ''))
      const name = envelope.mailFrom ? envelope.mailFrom.address : ''
      this.#intake.heardName(remoteAddress, name)
      const common = { to, awaitsConfirmation: true }
      const raw = Buffer.concat(
        chunks.splice(0),
        stream.sizeExceeded ? Math.min(bytes, mailLimits.smallBytes) : bytes,
      )
      const { encoding, rings } = this.#intake.traitsAt(remoteAddress)
      const alarm = await alarmOfMail(raw, name, new Decoder(encoding)).catch((error: unknown) =>
        String(error),
      )
      if (typeof alarm !== 'string' && !stream.sizeExceeded)
        return (await this.#intake.take({ ...alarm, ...common }, remoteAddress)) ? null : 'notStored'
      const shown =
        typeof alarm === 'string'
          ? { text: new Decoder(encoding).peek(raw.subarray(0, mailLimits.rawBytes)) }
          : { ...alarm, files: [] }
      const [note, refusal, drop]: [NodeText, Refusal, [DropReason, string]] = stream.sizeExceeded
        ? [tooLargeNote, 'tooLarge', ['too-large', refusals.tooLarge[1]]]
        : [malformedNote, 'unreadable', ['malformed', String(alarm)]]
      if (await takeUnreadable(this.#intake, remoteAddress, { ...shown, ...common, note }, drop)) return null
      return rings ? 'notStored' : refusal
    } finally {
      this.#bufferedBytes -= bytes
    }
  }
}
