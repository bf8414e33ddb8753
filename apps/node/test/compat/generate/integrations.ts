/** The settings and secrets of programs, alerts, audit forwarding, the backup target and the node. */
import { spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { dirname } from 'node:path'
import ssh2 from 'ssh2'
import { changeAlerts } from '../mail-relay.ts'
import { weekMs } from './alarms.ts'
import { changeSettings } from './facility.ts'
import type { Recording } from './recording.ts'

const host = '127.0.0.1'
/** Only the SFTP server runs, so that audit events and a webhook's message stay queued. */
export const serverPorts = { sftp: 9022, mail: 9025, webhook: 9443, logServer: 9514 }

export async function addIntegrations(recording: Recording): Promise<void> {
  const ca = await recording.core.ca()
  const channel = await recording.addChannel('equipment', [])
  const channels = [channel]
  const alarmRule = { ack: { withinMs: weekMs, from: 'all' }, minPriority: 'high' }
  await recording.mutate('tokens.create', {
    name: 'ups',
    channels,
    can: ['device'],
    networks: ['127.0.0.1/32'],
    alarmRule,
  })
  const password = 'fixture-test-secret'
  const user = { name: 'ups', auth: { protocol: 'sha-256', password }, priv: { protocol: 'aes', password } }
  await recording.mutate('tokens.setSnmpUser', { program: 'ups', user })
  const pushTo = `https://${host}:${serverPorts.webhook}/alarms`
  await recording.mutate('tokens.create', { name: 'siren', channels, can: ['read'], pushTo, pushCa: ca })
  await recording.mutate('messages.post', { channel, text: 'Queued for the webhook' })

  const relay = {
    host,
    port: serverPorts.mail,
    security: 'tls',
    ca,
    from: 'holdfast@kaldvik.internal',
    user: 'holdfast',
  }
  await changeAlerts(recording, 'alerts.setRelay', { relay, password })
  for (const target of [
    { kind: 'mail', to: ['ops@kaldvik.internal'] },
    { kind: 'channel', channel },
  ])
    await changeAlerts(recording, 'alerts.saveRule', {
      rule: { name: `By ${target.kind}`, minLevel: 'alert', delaySeconds: 3600, target },
    })
  await recording.mutate('alerts.mute', { node: 'tower-1', code: 'metrics-refused', minutes: 1440 })

  await recording.mutate('auditForwarding.set', {
    version: 0,
    server: { host, port: serverPorts.logServer, ca },
  })
  await changeSettings(recording, { offlineSignInHours: 168, browserStorage: false, pagerText: false })
  const call = { action: 'scope.settings', input: { keys: ['lockoutAttempts'] } }
  await recording.mutate('grants.create', { call, uses: 5, days: 30 })
  await recording.mutate('nodeConfig.set', { key: 'hstsSeconds', value: '600' })

  await serveSftp(dirname(recording.scratchFile('sftp', '')))
  await recording.mutate('backupTarget.sshKey')
  const target = { kind: 'sftp', host, port: serverPorts.sftp, user: 'backup', password }
  await recording.mutate('backupTarget.set', { version: 0, target })
}

/** Runs until the recording ends. OpenSSH's own daemon cannot drop privileges in a user namespace. */
async function serveSftp(folder: string): Promise<void> {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const server = new ssh2.Server(
    { hostKeys: [privateKey.export({ type: 'pkcs1', format: 'pem' })] },
    (client) => {
      client.on('error', () => {})
      client.on('authentication', (attempt) => attempt.accept())
      client.on('session', (acceptSession) =>
        acceptSession().on('subsystem', (accept) => {
          const { stdin, stdout } = spawn('/usr/lib/openssh/sftp-server', { cwd: folder })
          stdout.pipe(accept()).pipe(stdin)
        }),
      )
    },
  )
  await once(server.listen(serverPorts.sftp, host), 'listening')
}
