/** Payloads of the alert commands, for property tests. */
import * as fc from 'fast-check'
import { channelId, line, pick } from './value-fixture.ts'

const version = fc.integer({ min: 0, max: 3 })
const ruleId = pick('ar', 2)
const alert = { level: 'warning', code: 'disk', message: 'Low', since: 1, node: 'node1', isSent: true }
const newSender = fc.record({ id: pick('ps', 2), name: fc.constantFrom('holdfast-alerts', 'anna') })
const mail = { id: 'm1', to: ['ops@example.internal'], subject: 'Disk', text: 'Low' }

export const alertPayloads = {
  'alert.saveRule': fc.record({
    version,
    isNew: fc.boolean(),
    newSender,
    rule: fc.record({
      id: ruleId,
      name: line,
      minLevel: fc.constant('warning'),
      delaySeconds: fc.nat({ max: 60 }),
      target: fc.oneof(
        fc.record({ kind: fc.constant('channel'), channel: channelId }),
        fc.constant({ kind: 'mail', to: ['ops@example.internal'] }),
      ),
    }),
  }),
  'alert.removeRule': fc.record({ version, id: ruleId }),
  'alert.setRelay': fc.record({
    version,
    relay: fc.option(
      fc.constant({
        host: 'mail',
        port: 25,
        security: 'none',
        ca: null,
        from: 'a@b',
        user: null,
        sealedPassword: null,
      }),
    ),
  }),
  'alert.setDefault': fc.record({ isOn: fc.boolean() }),
  'alert.followRoles': fc.record({ newSender }),
  'alert.mute': fc.record({ node: line, code: fc.constant('disk'), minutes: fc.nat({ max: 2 }) }),
  'alert.deferred': fc.record({
    rule: ruleId,
    changes: fc.record({ m1: fc.option(fc.constant({ mail, waiting: mail.to, at: 1 })) }),
  }),
  'alert.notified': fc.record({
    rule: ruleId,
    changes: fc.record({ 'node1 disk': fc.option(fc.constant(alert)) }),
  }),
}
