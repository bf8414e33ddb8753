import { createSocket } from 'node:dgram'
import type { Duplex } from 'node:stream'
import { msg } from '@holdfast/api/contract/node-text'
import { Decoder } from '../../../platform/decoder.ts'
import type { ErrorBoundary } from '../../../platform/error-boundary.ts'
import { bindUdp } from './bind-udp.ts'
import { hearDevices, strangerLimits } from './device-server.ts'
import { deviceBoundary, type Protocol, type ProtocolOptions, takeUnreadable } from './protocol.ts'
import { fieldsOf, levelOf, preciseStampOf, priorityOf, readSyslog } from './syslog-format.ts'
import { type SyslogFrame, SyslogFramer } from './syslog-framer.ts'

/** The longest wait of a complete, unframed message while its sender keeps sending. */
const releaseMs = 3000
/** Below the lowest severity, 7. */
const noSeverity = 8
const truncationMark = ' … [truncated]'

const noHeaderNote = msg`The line has no syslog header, so its severity is unknown.`
const noTextNote = msg`The syslog message has only a header.`
/** RFC 5424 declares UTF-8 with a byte order mark after the header. */
const utf8Mark = Buffer.from('\ufeff')

type Sink = Pick<ProtocolOptions['intake'], 'take' | 'drop' | 'traitsAt' | 'heardName'>

/** Syslog over UDP (RFC 5426), TCP (RFC 6587) and TLS (RFC 5425). */
export const takeSyslog: Protocol = async (options) => {
  const { port, host, intake, logger } = options
  const udp = createSocket(host.includes(':') ? 'udp6' : 'udp4')
  udp.on('message', (bytes, { address }) =>
    deviceBoundary(options, 'syslog', address).run(() => {
      if (intake.knows(address)) return frameReceiver(intake, address)({ bytes, isTruncated: false })
      const name = intake.wantsName(address) && hostIn(bytes.subarray(0, strangerLimits.bytes))
      if (name) intake.refusedName(address, name)
    }),
  )
  await bindUdp(udp, port, host)
  udp.on('error', (error) => logger.error({ err: error }, 'the syslog UDP socket failed'))
  const readConnection = (socket: Duplex, address: string) => {
    const receive = frameReceiver(intake, address)
    // Syslog has no retransmission, so a message that fails must not take the following ones with it.
    const receiveAlone = (frame: SyslogFrame) =>
      deviceBoundary(options, 'syslog', address).run(() => receive(frame))
    readFrames(
      socket,
      receiveAlone,
      deviceBoundary(options, 'syslog', address, () => socket.destroy()),
    )
  }
  const end = await hearDevices(options, readConnection, hostIn).catch((error) => {
    udp.close()
    throw error
  })
  return () => {
    udp.close()
    end()
  }
}

const hostIn = (start: Buffer): string | undefined => readSyslog(new Decoder().text(start)).host

/** Posts the frames of one connection. A frame without a priority continues the previous one, and inherits its severity. */
export function frameReceiver(intake: Sink, address: string): (frame: SyslogFrame) => unknown {
  let lastSeverity = noSeverity
  return ({ bytes, isTruncated, severity: highest = noSeverity }) => {
    const decoder = new Decoder(intake.traitsAt(address).encoding)
    const line = decoder.text(bytes, bytes.includes(utf8Mark) ? 'utf-8' : undefined).replaceAll('\0', ' ')
    const { text, severity: own, host, envelopeLength } = readSyslog(line, lastSeverity)
    const severity = Math.min(own, highest)
    lastSeverity = severity
    if (host !== undefined) intake.heardName(address, host)
    const priority = priorityOf(severity)
    const report = {
      text: isTruncated ? text + truncationMark : text,
      envelopeLength,
      stamp: preciseStampOf(line),
      ...(host !== undefined && { device: host }),
      ...decoder.remarks,
    }
    if (text === '') {
      const detail = 'the syslog message has no text'
      if (priority === null || line.trim() === '') return intake.drop(address, 'malformed', detail)
      return takeUnreadable(intake, address, { text: line, priority, note: noTextNote }, [
        'malformed',
        detail,
      ])
    }
    if (severity === noSeverity)
      return takeUnreadable(intake, address, { ...report, note: noHeaderNote }, [
        'malformed',
        'the syslog message has no priority',
      ])
    return intake.take(
      {
        ...report,
        level: levelOf(severity),
        ...(priority === null ? { priority: 'normal', severity: 'low' } : { priority }),
        fields: fieldsOf({ text, severity, ...(host !== undefined && { host }) }),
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
