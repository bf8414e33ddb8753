/** The error boundaries of the device protocols, on real loopback ports. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { generate } from 'mqtt-packet'
import { expect, onTestFinished, test, vi } from 'vitest'
import { makeTls } from '../../../http/http-fixture.ts'
import type { Logger } from '../../../platform/logger.ts'
import type { Alarm } from './alarm.ts'
import { takeMail } from './mail.ts'
import { takeMqtt } from './mqtt.ts'
import type { Protocol, ProtocolOptions } from './protocol.ts'
import { takeSnmp } from './snmp.ts'
import { takeSyslog } from './syslog.ts'

const host = '127.0.0.1'
const bug = new Error('a bug')
const { key, cert: certificate } = await makeTls()

/** An intake that fails on each alarm with the word "bad". */
async function listen(protocol: Protocol) {
  const probe = createServer().listen(0, host)
  await once(probe, 'listening')
  const { port } = probe.address() as AddressInfo
  await once(probe.close(), 'close')
  const taken: string[] = []
  const intake = {
    knows: vi.fn(() => true),
    take: async ({ text }: Alarm) => (text.includes('bad') ? Promise.reject(bug) : taken.push(text) > 0),
    drop: vi.fn(),
    snmpUserAt: () => null,
    traitsAt: () => ({ rings: false }),
    ...{ heardName() {}, wantsName: () => false, refusedName() {} },
  }
  const error = vi.fn()
  const trust = (() => ({ node: { key, certificate }, domain: null })) as unknown as ProtocolOptions['trust']
  onTestFinished(await protocol({ port, host, intake, trust, logger: { error } as unknown as Logger }))
  const expectReported = async () => {
    await expect.poll(() => intake.drop).toHaveBeenCalledWith(host, 'not-stored', expect.any(String))
    expect(error).toHaveBeenCalledWith(expect.objectContaining({ err: bug }), expect.any(String))
  }
  return { port, taken, intake, expectReported }
}

function sendDatagram(port: number, text: string): void {
  const socket = createSocket('udp4')
  socket.send(text, port, host, () => socket.close())
}

test.each([
  ['syslog', takeSyslog],
  ['SNMP', takeSnmp],
])('an error in one %s datagram is reported', async (_, protocol) => {
  const { port, intake, expectReported } = await listen(protocol)
  intake.knows.mockImplementationOnce(() => {
    throw bug
  })
  sendDatagram(port, '<11>hot')
  await expectReported()
})

test('a syslog message that fails does not take the next one with it', async () => {
  const { port, taken, expectReported } = await listen(takeSyslog)
  connect(port, host).end('<11>bad\n<11>hot\n')
  await expectReported()
  await expect.poll(() => taken).toEqual(['hot'])
})

test.each([0, 1] as const)('an MQTT message with QoS %i that fails ends its connection', async (qos) => {
  const { port, expectReported } = await listen(takeMqtt)
  const socket = connect(port, host).resume()
  socket.write(generate({ cmd: 'connect', clientId: 'plc' }))
  socket.write(
    generate({ cmd: 'publish', topic: 'a', payload: 'bad', qos, messageId: 1, dup: false, retain: false }),
  )
  await once(socket, 'close')
  await expectReported()
})

test('a mail that fails gets a temporary error, so that the device sends it again', async () => {
  const { port, expectReported } = await listen(takeMail)
  const socket = connect(port, host)
  socket.write('MAIL FROM:a\r\nRCPT TO:b\r\nDATA\r\nSubject: bad\r\n\r\n.\r\nQUIT\r\n')
  expect(await readText(socket)).toMatch(/\n421 /)
  await expectReported()
})
