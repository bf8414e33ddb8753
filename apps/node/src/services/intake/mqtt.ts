import type { Socket } from 'node:net'
import { messagePost } from '@holdfast/api/contract/messages'
import { type IConnectPacket, type IPublishPacket, type Packet, parser, writeToStream } from 'mqtt-packet'
import type * as z from 'zod'
import { newId } from '../../platform/random.ts'
import { hearDevices } from './device-server.ts'
import type { Alarm, Intake, Protocol } from './intake.ts'

const bounds = {
  /** A connection that sends a longer packet ends. */
  packetBytes: 256 * 1024,
  /** Messages of a connection that wait until they are stored; more are read afterwards. */
  waiting: 20,
  /** Time for the first packet. */
  connectMs: 10_000,
} as const

/** Why something is refused or a connection ends (MQTT 5, section 2.4). */
const reasons = {
  unsubscribed: 0x11,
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
 * ends · 2. each message is confirmed (PUBACK, PUBREC) when the facility has stored it; when it cannot, the connection ends, and the
 * device sends it again · 3. there is nothing to subscribe to · 4. the last will of a device that is lost is posted. A session ends with
 * its connection: what comes twice is known by its text.
 */
export const takeMqtt: Protocol = async (options) => {
  /** By address and client id: two devices may have the same one. */
  const sessions = new Map<string, Session>()
  const end = await hearDevices(
    options,
    (socket, address) => new Session(socket, address, options.intake, sessions),
  )
  return () => {
    for (const session of sessions.values()) session.end(reasons.shuttingDown)
    end()
  }
}

/** One connection. */
class Session {
  readonly #socket: Socket
  readonly #address: string
  readonly #intake: Pick<Intake, 'take'>
  readonly #sessions: Map<string, Session>
  /** Of the protocol; null before CONNECT. */
  #version: number | null = null
  #will: Alarm | null = null
  #waiting = 0
  /** Ends when every message until now is confirmed, which has to happen in their order. */
  #confirmed: Promise<unknown> = Promise.resolve()
  #isOver = false

  constructor(socket: Socket, address: string, intake: Pick<Intake, 'take'>, sessions: Map<string, Session>) {
    this.#socket = socket
    this.#address = address
    this.#intake = intake
    this.#sessions = sessions
    const packets = parser()
    packets.on('packet', (packet) => this.#isOver || this.#take(packet))
    packets.on('error', () => this.end(reasons.malformed))
    socket.on('data', (chunk: Buffer) => {
      if (this.#isOver) return
      try {
        if (packets.parse(chunk) > bounds.packetBytes) this.end(reasons.tooLarge)
      } catch {
        this.end(reasons.malformed)
      }
    })
    socket.setTimeout(bounds.connectMs)
    // While messages wait it is the node that is late.
    socket.on('timeout', () => this.#waiting > 0 || socket.destroy())
  }

  /** The device hears why, if its version can say it. */
  end(reasonCode: number): void {
    if (this.#isOver) return
    this.#isOver = true
    if (this.#version === 5) this.#send({ cmd: 'disconnect', reasonCode })
    this.#socket.destroySoon()
  }

  #take(packet: Packet): void {
    const answer = answerTo(packet, this.#version)
    if ((packet.cmd === 'connect') !== (this.#version === null) || (packet.messageId ?? 1) < 1)
      this.end(reasons.protocolError)
    else if (packet.cmd === 'connect') this.#connect(packet)
    else if (packet.cmd === 'publish') this.#publish(packet)
    else if (packet.cmd === 'disconnect') {
      if (packet.reasonCode !== withWill) this.#will = null
      this.#socket.end()
    } else if (answer !== null) this.#send(answer)
    else this.end(reasons.protocolError)
  }

  #connect({ clientId, protocolVersion = 4, keepalive = 0, will }: IConnectPacket): void {
    this.#version = protocolVersion
    this.#will = will ? alarmOf(will.topic, will.payload.toString()) : null
    // One and a half times what the device has promised (section 3.1.2.10); 0: it promises nothing.
    this.#socket.setTimeout(keepalive * 1500)
    const id = clientId || newId('device')
    const key = `${this.#address} ${id}`
    this.#sessions.get(key)?.end(reasons.takenOver)
    this.#sessions.set(key, this)
    this.#socket.on('close', () => {
      if (this.#sessions.get(key) === this) this.#sessions.delete(key)
      if (this.#will !== null && !this.#isOver) void this.#intake.take(this.#will, this.#address)
    })
    this.#send({
      cmd: 'connack',
      sessionPresent: false,
      returnCode: 0,
      reasonCode: 0,
      properties: {
        receiveMaximum: bounds.waiting,
        sessionExpiryInterval: 0,
        ...(clientId === '' && { assignedClientIdentifier: id }),
      },
    })
  }

  #publish({ topic, payload, qos, messageId = 1 }: IPublishPacket): void {
    this.#waiting += 1
    if (this.#waiting >= bounds.waiting) this.#socket.pause()
    const stored = this.#intake.take(alarmOf(topic, payload.toString()), this.#address)
    this.#confirmed = Promise.all([stored, this.#confirmed]).then(([isStored]) => {
      this.#waiting -= 1
      if (this.#waiting < bounds.waiting) this.#socket.resume()
      if (qos === 0 || this.#isOver) return
      if (isStored) this.#send({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId, reasonCode: 0 })
      else this.end(reasons.busy)
    })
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

const fields = messagePost.pick({ text: true, priority: true })

/** `TOPIC: TEXT`; the payload is text, or JSON as a webhook takes it. The topic `pumps/3` is for the channel pumps. */
function alarmOf(topic: string, payload: string): Alarm {
  const { text, priority = 'normal' } = fromJson(payload) ?? { text: payload }
  return { text: `${topic}: ${text}`, priority, to: topic.split('/', 1) }
}

function fromJson(payload: string): z.infer<typeof fields> | null {
  try {
    return fields.parse(JSON.parse(payload))
  } catch {
    return null
  }
}
