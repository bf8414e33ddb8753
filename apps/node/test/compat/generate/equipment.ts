/** Heartbeats, and alarms from equipment that are stored or still in the spool. */
import type { NewToken } from '@holdfast/api/contract/tokens'
import { createTransport } from 'nodemailer'
import { eventually } from '../../harness.ts'
import { alarmsOf, fromAny } from './alarms.ts'
import type { Recording } from './recording.ts'

const chillerAddress = '127.0.0.2'
const smtpPort = 2525

/** Leaves the program nightly-job healthy, and logger missing with an open alarm. @returns logger's token */
export async function addHeartbeats(recording: Recording): Promise<string> {
  const channel = await recording.addChannel('heartbeats', ['anna'])
  const add = async (name: string, expectEveryMs: number) => {
    const input = { name, channels: [channel], can: ['post'], expectEveryMs }
    const { token } = await recording.mutate<NewToken>('tokens.create', input)
    await recording.core.get(`/api/v1/heartbeat/${token}`, '')
    return token
  }
  await add('nightly-job', 25 * 3_600_000)
  const token = await add('logger', 10_000)
  await eventually('the heartbeat alarm', async () => (await alarmsOf(recording, channel))[0])
  return token
}

/** The chiller's first alarm is stored. Its next 2 wait in the spool, because its token is revoked. */
export async function addSpooledAlarms(recording: Recording): Promise<void> {
  const channel = await recording.addChannel('cold-store', ['anna'])
  await recording.mutate('tokens.create', {
    name: 'chiller',
    channels: [channel],
    can: ['post', 'device'],
    networks: [`${chillerAddress}/32`],
    alarmRule: { ack: fromAny },
  })
  await recording.mutate('nodeConfig.set', { key: 'smtpPort', value: String(smtpPort) })
  const transport = createTransport({
    host: '127.0.0.1',
    port: smtpPort,
    localAddress: chillerAddress,
    ignoreTLS: true,
  })
  const mail = (subject: string, more: object = {}) =>
    transport.sendMail({ from: 'chiller@kaldvik.internal', to: 'any@kaldvik.internal', subject, ...more })
  await mail('Compressor stopped')
  await recording.mutate('tokens.revoke', { program: 'chiller' })
  await mail('Cold store at -9 C', { attachments: [{ filename: 'readings.txt', content: '-18 -14 -9\n' }] })
  await mail('Cold store door is open')
  // A test must not open a fixed port.
  await recording.mutate('nodeConfig.set', { key: 'smtpPort', value: null })
}
