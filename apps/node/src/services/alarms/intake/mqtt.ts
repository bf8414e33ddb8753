import type { Socket } from 'node:net'
import { type IConnectPacket, type IPublishPacket, type Packet, parser, writeToStream } from 'mqtt-packet'
import { charsetOf, Decoder, tooLargeNote } from '../../../platform/decoder.ts'
import type { ErrorBoundary } from '../../../platform/error-boundary.ts'
import { newId } from '../../../platform/random.ts'
import type { Alarm } from './alarm.ts'
import { hearDevices } from './device-server.ts'
import { alarmOfMessage } from './mqtt-payload.ts'
import {
  deviceBoundary,
  type Protocol,
  type ProtocolIntake,
  type ProtocolOptions,
  takeUnreadable,
} from './protocol.ts'

const bounds = {
  /** A connection that sends a longer packet ends. */
  packetBytes: 256 * 1024,
  /** QoS 1 and 2 messages of a connection that wait until they are stored; more are read afterwards. */
  waiting: 20,
  /** Time for the first packet. */
  connectMs: 10_000,
} as const

/** Why something is refused or a connection ends (MQTT 5, section 2.4). */
const reasons = {
  unsubscribed: 0x11,
  unspecified: 0x80,
  malformed: 0x81,
  protocolError: 0x82,
  notAuthorized: 0x87,
  busy: 0x89,
  shuttingDown: 0x8b,
  takenOver: 0x8e,
  tooLarge: 0x95,
} as const
/** What 3.1.1 says in the place of each reason for a refused subscription. */
const refused = 0x80
const withWill = 4

// It would keep a buffer for each of 65,536 numbers.
writeToStream.cacheNumbers = false

/**
 * MQTT 3.1, 3.1.1 and 5 for devices that publish: 1. CONNECT is answered, and a connection that the same device had under this client id
 * ends · 2. each message is confirmed (PUBACK, PUBREC) when it is stored or spooled; otherwise the connection ends, and the
 * device sends it again · 3. there is nothing to subscribe to · 4. the last will is posted when a connection ends without DISCONNECT,
 * unless the device has reconnected or the node shuts down. A session ends with its connection; the repeat filter recognizes redeliveries.
 */
export const takeMqtt: Protocol = async (options) => {
  /** By address and client id: two devices may have the same one. */
  const sessions = new Map<string, Session>()
  const end = await hearDevices(
    options,
    (socket, address) => new Session(socket, address, options, sessions),
    clientIdIn,
  )
  return () => {
    for (const session of sessions.values()) session.end(reasons.shuttingDown)
    end()
  }
}

function clientIdIn(start: Buffer): string | undefined {
  let clientId: string | undefined
  const packets = parser()
  packets.on('packet', (packet: Packet) => {
    if (packet.cmd === 'connect') clientId = packet.clientId
  })
  // Other bytes name nobody.
  packets.on('error', () => {})
  try {
    packets.parse(start)
  } catch {}
  return clientId
}

/** One connection. */
class Session {
  readonly #socket: Socket
  readonly #address: string
  readonly #intake: ProtocolIntake
  readonly #options: ProtocolOptions
  readonly #boundary: ErrorBoundary
  readonly #sessions: Map<string, Session>
  /** Of the protocol; null before CONNECT. */
  #version: number | null = null
  #clientId = ''
  #will: Alarm | null = null
  #waiting = 0
  /** Ends when every message until now is confirmed, which has to happen in their order. */
  #confirmed: Promise<unknown> = Promise.resolve()
  #isOver = false

  constructor(socket: Socket, address: string, options: ProtocolOptions, sessions: Map<string, Session>) {
    this.#socket = socket
    this.#address = address
    this.#intake = options.intake
    this.#options = options
    this.#boundary = deviceBoundary(options, 'mqtt', address, () => this.end(reasons.unspecified))
    this.#sessions = sessions
    const packets = parser()
    packets.on(
      'packet',
      this.#boundary.guard((packet: Packet) => this.#isOver || this.#take(packet)),
    )
    packets.on('error', (error: Error) => this.#refuse(reasons.malformed, error.message))
    let unparsedBytes = 0
    socket.on('data', (chunk: Buffer) => {
      if (this.#isOver) return
      try {
        unparsedBytes = packets.parse(chunk)
        if (unparsedBytes > bounds.packetBytes)
          this.#refuse(reasons.tooLarge, `a packet is larger than ${bounds.packetBytes / 1024} KB`)
      } catch {
        this.#refuse(reasons.malformed, 'a packet cannot be parsed')
      }
    })
    socket.on('close', () => {
      if (unparsedBytes > 0) this.#refuse(reasons.malformed, 'the connection ended inside a packet')
    })
    socket.setTimeout(bounds.connectMs)
    // While messages wait it is the node that is late.
    socket.on('timeout', () => this.#waiting > 0 || socket.destroy())
  }

  /** The device hears why, if its version can say it. */
  end(reasonCode: number): void {
    if (this.#isOver) return
    this.#isOver = true
    // In both cases the device is alive, and its will would be a false alarm.
    if (reasonCode === reasons.takenOver || reasonCode === reasons.shuttingDown) this.#will = null
    if (this.#version === 5) this.#send({ cmd: 'disconnect', reasonCode })
    this.#socket.destroySoon()
  }

  #refuse(reasonCode: number, detail: string): void {
    if (this.#isOver) return
    if (reasonCode !== reasons.tooLarge) this.#intake.drop(this.#address, 'malformed', detail)
    else
      this.#boundary.run(() =>
        takeUnreadable(
          this.#intake,
          this.#address,
          { text: '(MQTT message)', device: this.#clientId, note: tooLargeNote },
          ['too-large', detail],
        ),
      )
    this.end(reasonCode)
  }

  #take(packet: Packet): void {
    const answer = answerTo(packet, this.#version)
    if ((packet.cmd === 'connect') !== (this.#version === null) || (packet.messageId ?? 1) < 1)
      this.#refuse(reasons.protocolError, `unexpected ${packet.cmd} packet`)
    else if (packet.cmd === 'connect') this.#connect(packet)
    else if (packet.cmd === 'publish') this.#publish(packet)
    else if (packet.cmd === 'disconnect') {
      if (packet.reasonCode !== withWill) this.#will = null
      this.#socket.end()
    } else if (answer !== null) {
      // A client that has nothing to publish only pings. That counts as its heartbeat.
      if (packet.cmd === 'pingreq') this.#intake.knows(this.#address)
      this.#send(answer)
    } else this.#refuse(reasons.protocolError, `unexpected ${packet.cmd} packet`)
  }

  #connect({ clientId, protocolVersion = 4, keepalive = 0, will }: IConnectPacket): void {
    this.#version = protocolVersion
    this.#clientId = clientId
    this.#will = will ? this.#alarmOf(will) : null
    this.#intake.heardName(this.#address, clientId)
    // One and a half times what the device has promised (section 3.1.2.10); 0: it promises nothing.
    this.#socket.setTimeout(keepalive * 1500)
    const id = clientId || newId('device')
    const key = `${this.#address} ${id}`
    this.#sessions.get(key)?.end(reasons.takenOver)
    this.#sessions.set(key, this)
    this.#socket.on('close', () => {
      if (this.#sessions.get(key) === this) this.#sessions.delete(key)
      const will = this.#will
      // The will is posted even if the connection ended with an error.
      if (will !== null)
        deviceBoundary(this.#options, 'mqtt', this.#address).run(() =>
          this.#intake.take({ ...will, isWill: true }, this.#address),
        )
    })
    this.#send({
      cmd: 'connack',
      sessionPresent: false,
      returnCode: 0,
      reasonCode: 0,
      properties: {
        receiveMaximum: bounds.waiting,
        maximumPacketSize: bounds.packetBytes,
        sessionExpiryInterval: 0,
        ...(clientId === '' && { assignedClientIdentifier: id }),
      },
    })
  }

  #publish(packet: IPublishPacket): void {
    const { qos, messageId = 1 } = packet
    const stored = this.#store(packet).catch((error: unknown) => {
      this.#boundary.fail(error)
      return false
    })
    if (qos === 0) return
    this.#waiting += 1
    if (this.#waiting >= bounds.waiting) this.#socket.pause()
    this.#confirmed = Promise.all([stored, this.#confirmed])
      .then(([isStored]) => {
        this.#waiting -= 1
        if (this.#waiting < bounds.waiting) this.#socket.resume()
        if (this.#isOver) return
        if (isStored) this.#send({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId, reasonCode: 0 })
        else this.end(reasons.busy)
      })
      .catch((error: unknown) => this.#boundary.fail(error))
  }

  /** @returns whether the message may be confirmed */
  async #store(packet: IPublishPacket): Promise<boolean> {
    const { topic, payload, qos, retain } = packet
    // It is no alarm: it only clears the topic at a broker (section 3.3.1.3).
    if (retain && payload.length === 0) {
      this.#intake.drop(this.#address, 'empty', `empty retained message on ${topic}`)
      return true
    }
    return await this.#intake.take({ ...this.#alarmOf(packet), awaitsConfirmation: qos > 0 }, this.#address)
  }

  #alarmOf({ topic, payload, properties }: NonNullable<IConnectPacket['will']> | IPublishPacket): Alarm {
    const decoder = new Decoder(this.#intake.traitsAt(this.#address).encoding)
    // MQTT 5, section 3.3.2.3.
    const charset = properties?.payloadFormatIndicator ? 'utf-8' : charsetOf(properties?.contentType)
    return { ...alarmOfMessage(topic, Buffer.from(payload), decoder, charset), device: this.#clientId }
  }

  #send(packet: Packet): void {
    if (this.#socket.writable) writeToStream(packet, this.#socket, { protocolVersion: this.#version })
  }
}

/** The answer to a packet that changes nothing here; null: there is none. */
function answerTo(packet: Packet, version: number | null): Packet | null {
  const { messageId = 1 } = packet
  switch (packet.cmd) {
    case 'pubrel':
      return { cmd: 'pubcomp', messageId, reasonCode: 0 }
    case 'pingreq':
      return { cmd: 'pingresp' }
    case 'subscribe': {
      const reason = version === 5 ? reasons.notAuthorized : refused
      return { cmd: 'suback', messageId, granted: packet.subscriptions.map(() => reason) }
    }
    case 'unsubscribe':
      return { cmd: 'unsuback', messageId, granted: packet.unsubscriptions.map(() => reasons.unsubscribed) }
    default:
      return null
  }
}
