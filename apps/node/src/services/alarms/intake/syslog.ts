import { createSocket } from 'node:dgram'
import type { Duplex } from 'node:stream'
import type { ErrorBoundary } from '../../../platform/error-boundary.ts'
import { bindUdp } from './bind-udp.ts'
import { hearDevices } from './device-server.ts'
import { decodeLegacyText } from './legacy-text.ts'
import { deviceBoundary, type Protocol, type ProtocolOptions } from './protocol.ts'
import { fieldsOf, levelOf, preciseStampOf, priorityOf, readSyslog } from './syslog-format.ts'
import { type SyslogFrame, SyslogFramer } from './syslog-framer.ts'

/** The longest wait of a complete, unframed message while its sender keeps sending. */
const releaseMs = 3000
/** Below the lowest severity, 7. */
const noSeverity = 8
const truncationMark = ' … [truncated]'

type Sink = Pick<ProtocolOptions['intake'], 'take' | 'drop'>

/** Syslog over UDP (RFC 5426), TCP (RFC 6587) and TLS (RFC 5425). */
export const takeSyslog: Protocol = async (options) => {
  const { port, host, intake, logger } = options
  const udp = createSocket(host.includes(':') ? 'udp6' : 'udp4')
  udp.on('message', (bytes, { address }) =>
    deviceBoundary(options, 'syslog', address).run(
      () => intake.knows(address) && frameReceiver(intake, address)({ bytes, isTruncated: false }),
    ),
  )
  await bindUdp(udp, port, host)
  udp.on('error', (error) => logger.error({ err: error }, 'the syslog UDP socket failed'))
  const end = await hearDevices(options, (socket, address) => {
    const receive = frameReceiver(intake, address)
    // Syslog has no retransmission, so a message that fails must not take the following ones with it.
    const receiveAlone = (frame: SyslogFrame) =>
      deviceBoundary(options, 'syslog', address).run(() => receive(frame))
    readFrames(
      socket,
      receiveAlone,
      deviceBoundary(options, 'syslog', address, () => socket.destroy()),
    )
  }).catch((error) => {
    udp.close()
    throw error
  })
  return () => {
    udp.close()
    end()
  }
}

/** Posts the frames of one connection. A frame without a priority continues the previous one, and inherits its severity. */
export function frameReceiver(intake: Sink, address: string): (frame: SyslogFrame) => unknown {
  let lastSeverity = noSeverity
  return ({ bytes, isTruncated, severity: highest = noSeverity }) => {
    const line = decodeLegacyText(bytes).replaceAll('\0', ' ')
    const { text, severity: own, host, envelopeLength } = readSyslog(line, lastSeverity)
    const severity = Math.min(own, highest)
    lastSeverity = severity
    if (text === '') return intake.drop(address, 'malformed', 'the syslog message has no text')
    if (severity === noSeverity)
      return intake.drop(address, 'malformed', 'the syslog message has no priority')
    const priority = priorityOf(severity)
    return intake.take(
      {
        text: isTruncated ? text + truncationMark : text,
        envelopeLength,
        level: levelOf(severity),
        ...(priority === null ? { priority: 'normal', severity: 'low' } : { priority }),
        fields: fieldsOf({ text, severity, ...(host !== undefined && { host }) }),
        stamp: preciseStampOf(line),
        ...(host !== undefined && { device: host }),
      },
      address,
    )
  }
}

/** Feeds a connection to a framer, and tells it of pauses and of the end. */
export function readFrames(
  socket: Duplex,
  receive: (frame: SyslogFrame) => void,
  boundary: ErrorBoundary,
): void {
  let silence: NodeJS.Timeout | undefined
  let release: NodeJS.Timeout | undefined
  const cancelRelease = () => {
    clearTimeout(release)
    release = undefined
  }
  const framer = new SyslogFramer((frame) => {
    cancelRelease()
    receive(frame)
  })
  socket.on(
    'data',
    boundary.guard((chunk: Buffer) => {
      clearTimeout(silence)
      silence = undefined
      framer.push(chunk)
      const waitMs = framer.flushAfterMs
      if (waitMs === null) return
      // Timers run before sockets are polled, so a stall of this process would look like a pause of the sender.
      const timer = setTimeout(
        () => setImmediate(boundary.guard(() => silence === timer && framer.flush())),
        waitMs,
      )
      silence = timer
      release ??= setTimeout(() => {
        cancelRelease()
        boundary.run(() => framer.release())
      }, releaseMs)
    }),
  )
  // A reset closes the connection without `end`.
  for (const event of ['end', 'close'])
    socket.on(event, () => {
      clearTimeout(silence)
      cancelRelease()
      boundary.run(() => framer.end())
    })
}
