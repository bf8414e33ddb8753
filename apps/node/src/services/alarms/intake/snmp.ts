import { createHash } from 'node:crypto'
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { msg } from '@holdfast/api/contract/node-text'
import { heldSharedAddress } from '../../../platform/addresses.ts'
import { Decoder } from '../../../platform/decoder.ts'
import { lru } from '../../../platform/lru.ts'
import { bindUdp } from './bind-udp.ts'
import { deviceBoundary, type Protocol, type ProtocolOptions, takeUnreadable } from './protocol.ts'
import { type Element, MalformedSnmp } from './snmp-ber.ts'
import { openMessage } from './snmp-message.ts'
import { isNotification, pduTags, readNotification, requestIdOf, responseTo } from './snmp-pdu.ts'
import { alarmOfTrap } from './snmp-text.ts'

/** Retransmissions are recognised for this many informs, and for this long: request ids repeat after a reboot. */
const remembered = { informs: 1000, ms: 120_000 } as const

/** 10 minutes. A fault during start-up can have the same uptime after each boot. */
const minStampTicks = 60_000

const malformedNote = msg`The message is not valid SNMP, so its content is unknown. Check the equipment.`

type Sink = Pick<ProtocolOptions['intake'], 'take' | 'drop' | 'snmpUserAt' | 'traitsAt'>
type Sender = Pick<RemoteInfo, 'address' | 'port'>

/** Traps and informs of SNMP versions 1, 2c and 3. The community is ignored. */
export const takeSnmp: Protocol = async ({ port, host, intake, logger, sharedAddress }) => {
  const receiver = new SnmpReceiver(intake)
  const isIPv6 = host.includes(':')
  /** By local address. */
  const sockets = new Map<string, Socket>()
  let isOpen = true
  const listen = async (address: string): Promise<void> => {
    const socket = createSocket({ type: isIPv6 ? 'udp6' : 'udp4', reusePort: sharedAddress !== undefined })
    socket.on('message', (datagram, from) =>
      deviceBoundary({ intake, logger }, 'snmp', from.address).run(async () => {
        if (!intake.knows(from.address)) return
        const warn = (error: unknown) =>
          error && logger.warn({ err: error, address: from.address }, 'an SNMP message could not be answered')
        const reply = await receiver.receive(datagram, from)
        if (reply !== null && isOpen) socket.send(reply, from.port, from.address, warn)
      }),
    )
    await bindUdp(socket, port, address)
    socket.on('error', (error) => logger.error({ err: error }, 'the SNMP socket failed'))
    if (isOpen && !sockets.has(address)) sockets.set(address, socket)
    else socket.close()
  }
  // A wildcard socket replies from the node's own address, which the sender of an inform or its firewall may discard.
  const listenOnShared = (): void => {
    const held = heldSharedAddress()
    const address = isIPv6 ? `::ffff:${held}` : held
    if (held === undefined || address === undefined || sockets.has(address)) return
    listen(address).catch((err) => logger.warn({ err }, 'SNMP cannot reply from the shared address'))
  }
  await listen(host)
  sharedAddress?.on('acquired', listenOnShared)
  if (sharedAddress) listenOnShared()
  return () => {
    isOpen = false
    sharedAddress?.off('acquired', listenOnShared)
    for (const socket of sockets.values()) socket.close()
  }
}

export class SnmpReceiver {
  readonly #intake: Sink
  /** By sender and request id. */
  readonly #informs = lru<string, { digest: string; atMs: number; stored: Promise<boolean> }>(
    remembered.informs,
  )

  constructor(intake: Sink) {
    this.#intake = intake
  }

  /** @returns the reply, if any. An inform gets one only after it is stored, so that its sender retries otherwise. */
  async receive(datagram: Buffer, from: Sender): Promise<Buffer | null> {
    const { address } = from
    try {
      const opened = openMessage(datagram, () => this.#intake.snmpUserAt(address))
      if (opened.kind === 'unauthenticated') this.#intake.drop(address, 'unauthenticated', opened.detail)
      if (opened.kind !== 'pdu') return opened.reply
      const { pdu, wrap } = opened
      if (!isNotification(pdu)) {
        this.#intake.drop(address, 'malformed', 'invalid SNMP message: it is neither a trap nor an inform')
        return null
      }
      if (pdu.tag === pduTags.inform) return (await this.#storeOnce(pdu, from)) ? wrap(responseTo(pdu)) : null
      await this.#store(pdu, address)
    } catch (error) {
      if (!(error instanceof MalformedSnmp)) throw error
      // The bytes are not shown, because they include the community.
      await takeUnreadable(this.#intake, address, { text: '(SNMP message)', note: malformedNote }, [
        'malformed',
        `invalid SNMP message: ${error.message}`,
      ])
    }
    return null
  }

  #store(pdu: Element, address: string): Promise<boolean> {
    const trap = readNotification(pdu)
    const stamp = (trap.uptime ?? 0) >= minStampTicks ? String(trap.uptime) : undefined
    const alarm = { ...alarmOfTrap(trap, new Decoder(this.#intake.traitsAt(address).encoding)), stamp }
    return this.#intake.take(
      pdu.tag === pduTags.inform ? { ...alarm, awaitsConfirmation: true } : alarm,
      address,
    )
  }

  /** A retransmission can arrive after a newer inform. Posting it again would show an outdated state last. */
  async #storeOnce(pdu: Element, { address, port }: Sender): Promise<boolean> {
    const key = `${address} ${port} ${requestIdOf(pdu)}`
    const digest = createHash('sha256').update(pdu.content).digest('base64')
    const known = this.#informs.peek(key)
    const atMs = performance.now()
    if (known?.digest === digest && atMs - known.atMs < remembered.ms) return known.stored
    const inform = { digest, atMs, stored: this.#store(pdu, address) }
    this.#informs.set(key, inform)
    const isStored = await inform.stored
    if (!isStored && this.#informs.peek(key) === inform) this.#informs.delete(key)
    return isStored
  }
}
