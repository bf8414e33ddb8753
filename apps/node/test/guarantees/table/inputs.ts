/** Sends a case's inputs to a node's real listeners. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { generate } from 'mqtt-packet'
import { encode, encodeInteger, encodeOid, tags } from '../../../src/services/alarms/intake/snmp-ber.ts'
import { pduTags } from '../../../src/services/alarms/intake/snmp-pdu.ts'
import type { ModelNode } from '../model/facility.ts'

type Variable = [oid: string, value: number | string | { oid: string }]

export type Input =
  | { protocol: 'webhook'; body: string | Buffer; type: string; query: string }
  | { protocol: 'ntfy'; body: string; query: string }
  | { protocol: 'api'; post: object }
  /** `from`: another address than the source's. */
  | { protocol: 'syslog'; line: string | Buffer; from?: string }
  | { protocol: 'snmp'; oid: string; variables: Variable[] }
  | { protocol: 'mail'; subject: string; body: string }
  | { protocol: 'mqtt'; topic: string; payload: string | Buffer }

/** An object is sent as JSON. */
export const hook = (body: string | object, query = 'ack=10m'): Input =>
  typeof body === 'string'
    ? { protocol: 'webhook', body, query, type: 'application/x-www-form-urlencoded' }
    : { protocol: 'webhook', body: JSON.stringify(body), query, type: 'application/json' }
export const ntfy = (body: string, query = 'ack=10m'): Input => ({ protocol: 'ntfy', body, query })
export const post = (fields: object): Input => ({ protocol: 'api', post: fields })
/** @param severity of RFC 5424: 0 is an emergency, 4 a warning and 5 a notice */
export const syslog = (text: string, severity = 2, tag = 'plc'): Input => ({
  protocol: 'syslog',
  line: `<${24 + severity}>Jan  2 19:10:00 unit-1 ${tag}: ${text}`,
})
export const trap = (oid: string, ...variables: Variable[]): Input => ({ protocol: 'snmp', oid, variables })
export const mail = (subject: string, body = ''): Input => ({ protocol: 'mail', subject, body })
export const mqtt = (topic: string, payload: string | object): Input => ({
  ...{ protocol: 'mqtt', topic },
  payload: typeof payload === 'string' ? payload : JSON.stringify(payload),
})

export const isFromDevice = ({ protocol }: Input): boolean => !['webhook', 'ntfy', 'api'].includes(protocol)

export interface Source {
  node: ModelNode
  /** A loopback address, which identifies a device. */
  address: string
  token: string
  /** By ID. */
  channel: string
}

const host = '127.0.0.1'

/** Sends it once. A refusal by a node that cannot write is no error, because many senders never retry. */
export async function send(source: Source, input: Input): Promise<void> {
  const { node, token, channel } = source
  switch (input.protocol) {
    case 'webhook':
      return await request(source, `/hooks/${channel}?${input.query}`, input.body, input.type)
    case 'ntfy':
      return await request(source, `/${channel}?${input.query}`, input.body)
    case 'api':
      return void (await node.api(token).messages.post.mutate({ channel, text: '', ...input.post }))
    case 'syslog':
      return await sendDatagram(
        { ...source, address: input.from ?? source.address },
        node.inputPorts.syslogPort,
        Buffer.from(input.line),
      )
    case 'snmp':
      return await sendDatagram(source, node.inputPorts.snmpPort, trapPacket(input.oid, input.variables))
    case 'mail':
      return await sendMail(source, input.subject, input.body)
    case 'mqtt': {
      const socket = await connectMqtt(source)
      const { topic, payload } = input
      socket.write(
        generate({ cmd: 'publish', topic, payload, qos: 1, messageId: 1, dup: false, retain: false }),
      )
      await Promise.race([once(socket, 'data'), once(socket, 'close')])
      socket.end(generate({ cmd: 'disconnect' }))
    }
  }
}

export async function request(
  { node, token }: Source,
  path: string,
  body: string | Buffer,
  type = 'text/plain',
): Promise<void> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': type }
  const answer = await node.http.call(path, { method: 'POST', headers, body })
  if (![200, 503, 507].includes(answer.status))
    throw new Error(`${path} answered ${answer.status}: ${answer.body}`)
}

async function sendDatagram({ address }: Source, port: number, bytes: Buffer): Promise<void> {
  await using socket = createSocket('udp4').bind(0, address)
  await once(socket, 'listening')
  await new Promise((resolve) => socket.send(bytes, port, host, resolve))
}

/** SNMPv2c, with an uptime that grows as a device's does. */
function trapPacket(oid: string, variables: Variable[]): Buffer {
  const octets = (text: string) => encode(tags.octets, Buffer.from(text))
  const encodeValue = (value: Variable[1]) =>
    typeof value === 'number'
      ? encodeInteger(value)
      : typeof value === 'string'
        ? octets(value)
        : encodeOid(value.oid)
  const binding = (name: string, value: Buffer) => encode(tags.sequence, encodeOid(name), value)
  const timeTicks = encode(0x43, encodeInteger(100_000 + Math.round(performance.now() / 10)).subarray(2))
  const bindings = encode(
    tags.sequence,
    binding('1.3.6.1.2.1.1.3.0', timeTicks),
    binding('1.3.6.1.6.3.1.1.4.1.0', encodeOid(oid)),
    ...variables.map(([name, value]) => binding(name, encodeValue(value))),
  )
  const header = [Math.round(performance.now()), 0, 0].map((each) => encodeInteger(each))
  return encode(tags.sequence, encodeInteger(1), octets('public'), encode(pduTags.trap, ...header, bindings))
}

async function sendMail({ node, address }: Source, subject: string, body: string): Promise<void> {
  const socket = connect({ host, port: node.inputPorts.smtpPort, localAddress: address, noDelay: true })
  const commands = [
    'HELO unit-1',
    'MAIL FROM:<unit-1@plant.example>',
    'RCPT TO:<alarms@plant.example>',
    'DATA',
    `Subject: ${subject}\r\n\r\n${body}\r\n.`,
  ]
  for await (const reply of createInterface({ input: socket })) {
    if (!/^[23]/.test(reply)) throw new Error(`The mail was refused: ${reply}`)
    const command = commands.shift()
    if (command === undefined) break
    socket.write(`${command}\r\n`)
  }
  socket.end('QUIT\r\n').resume()
}

/** @param will the payload of its last will on `gateway/status` */
export async function connectMqtt({ node, address }: Source, will?: string): Promise<Socket> {
  const socket = connect({ host, port: node.inputPorts.mqttPort, localAddress: address, noDelay: true })
  socket.on('error', () => {})
  const lastWill = will && { will: { topic: 'gateway/status', payload: Buffer.from(will) } }
  socket.write(generate({ cmd: 'connect', clientId: 'unit-1', ...lastWill }))
  await once(socket, 'data')
  return socket
}

export const pingPacket: Buffer = generate({ cmd: 'pingreq' })
