/** Delivery rules, the mail relay, mutes, and the record of sent notifications. */
import { type AlertMute, type AlertRule, alertKey, alertLimits } from '@holdfast/api/contract/alerts'
import {
  type DeferredChanges,
  maxDeferredPerRule,
  maxNotifiedPerRule,
  type NotifiedChanges,
  type StoredAlertConfig,
  type StoredRelay,
  withChanges,
} from '../alert-settings.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { admit, may } from '../conversation.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'
import { addMembers, groupLike, setMemberRole } from './channels.ts'
import { demandManager } from './members.ts'
import { insertPerson } from './people.ts'

interface NewSender {
  id: string
  name: string
}

function configAt({ directory }: Applying, version: number): StoredAlertConfig {
  if (directory.settings.version('alerts.config') !== version)
    refuse('conflict', 'Someone else changed the notification settings; reload them and try again.')
  return directory.settings.get('alerts.config')
}

const ruleOf = ({ rules }: StoredAlertConfig, id: string): AlertRule =>
  rules.find((rule) => rule.id === id) ?? refuse('not-found', 'This rule no longer exists.')

/**
 * Lets the sending program post in a channel in which the actor may post. The program has no token and cannot read.
 * @returns its id
 */
function admitSender(applying: Applying, channelId: string, newSender: NewSender, actor: Actor): string {
  const { directory } = applying
  admit('send', directory.channels.get(channelId), directory.people.get(actor.id))
  const channel = groupLike(applying, channelId)
  demandManager(applying, channel, actor)
  const known = directory.people.get(directory.settings.get('alerts.config').senderId ?? '')
  const sender = known?.status === 'erased' ? undefined : known
  if (sender !== undefined && may('send', channel, sender)) return sender.id
  if (sender?.status === 'suspended')
    refuse('forbidden', `The program ${sender.name}, which posts alerts, is suspended. Resume it first.`)
  const { id, name } = sender ?? newSender
  if (sender === undefined) {
    const account = { name, displayName: 'Holdfast alerts', role: 'member', kind: 'service' } as const
    insertPerson(applying, { ...account, id, passwordHash: null, mustChange: false })
    applying.run("UPDATE person SET can = 'post', networks = '' WHERE id = ?", id)
    applying.changed('person', id)
    applying.audit(actor, { action: 'person.added', target: id, detail: account })
  }
  addMembers(applying, { id: channelId, members: [id], groups: [] }, actor)
  if (channel.kind === 'announcement')
    setMemberRole(applying, { id: channelId, person: id, role: 'poster' }, actor)
  return id
}

const saveRule: Handler<{ version: number; rule: AlertRule; isNew: boolean; newSender: NewSender }> = (
  applying,
  { version, rule, isNew, newSender },
  actor,
) => {
  const config = configAt(applying, version)
  const before = isNew ? null : ruleOf(config, rule.id)
  if (isNew && config.rules.length >= alertLimits.rules)
    refuse('too-many', `A facility can have at most ${alertLimits.rules} delivery rules.`)
  const { id, target, ...facts } = rule
  if (target.kind === 'mail' && config.relay === null)
    refuse('bad-request', 'Set up the mail relay before adding a rule that sends mail.')
  const senderId =
    target.kind === 'channel' ? admitSender(applying, target.channel, newSender, actor) : config.senderId
  // New recipients get the alerts that are already open.
  if (JSON.stringify(before?.target) !== JSON.stringify(target))
    deleteSetting(applying, `alerts.notified.${id}`)
  if (target.kind !== 'mail') deleteSetting(applying, `alerts.deferred.${id}`)
  const rules = isNew ? [...config.rules, rule] : config.rules.map((each) => (each.id === id ? rule : each))
  storeSetting(applying, 'alerts.config', { ...config, rules, senderId })
  applying.audit(actor, { action: 'alert.rule-saved', target: id, detail: { ...facts, ...target } })
}

const removeRule: Handler<{ version: number; id: string }> = (applying, { version, id }, actor) => {
  const config = configAt(applying, version)
  const { name } = ruleOf(config, id)
  deleteSetting(applying, `alerts.deferred.${id}`)
  deleteSetting(applying, `alerts.notified.${id}`)
  storeSetting(applying, 'alerts.config', { ...config, rules: config.rules.filter((rule) => rule.id !== id) })
  applying.audit(actor, { action: 'alert.rule-removed', target: id, detail: { name } })
}

const setRelay: Handler<{ version: number; relay: StoredRelay | null }> = (
  applying,
  { version, relay },
  actor,
) => {
  const config = configAt(applying, version)
  if (relay === null && config.rules.some(({ target }) => target.kind === 'mail'))
    refuse('bad-request', 'Remove the rules that send mail before removing the mail relay.')
  storeSetting(applying, 'alerts.config', { ...config, relay })
  const { host = null, port, security, from, user, ca = null } = relay ?? {}
  const detail = host === null ? { host } : { host, port, security, from, user, hasCa: ca !== null }
  applying.audit(actor, { action: 'alert.relay-changed', target: 'facility', detail })
}

const mute: Handler<AlertMute> = (applying, { node, code, minutes }, actor) => {
  const { directory } = applying
  const until = applying.at + minutes * 60_000
  const mutes = Object.entries({
    ...directory.settings.get('alerts.mutes'),
    [alertKey({ node, code })]: until,
  }).filter(([, end]) => end > applying.at)
  if (mutes.length > alertLimits.mutes)
    refuse('too-many', `At most ${alertLimits.mutes} alerts can be muted.`)
  storeSetting(applying, 'alerts.mutes', Object.fromEntries(mutes))
  if (minutes === 0) applying.audit(actor, { action: 'alert.unmuted', target: node, detail: { code } })
  else applying.audit(actor, { action: 'alert.muted', target: node, detail: { code, minutes, until } })
}

const notified: Handler<{ rule: string; changes: NotifiedChanges }> = (applying, { rule, changes }) => {
  const { directory } = applying
  if (!directory.settings.get('alerts.config').rules.some(({ id }) => id === rule)) return
  const entries = Object.entries(withChanges(directory.settings.get(`alerts.notified.${rule}`), changes))
  // Each node keeps to the limit, but nodes without a quorum add entries independently.
  storeSetting(
    applying,
    `alerts.notified.${rule}`,
    Object.fromEntries(entries.slice(-2 * maxNotifiedPerRule)),
  )
}

const deferred: Handler<{ rule: string; changes: DeferredChanges }> = (applying, { rule, changes }) => {
  const { settings } = applying.directory
  if (!settings.get('alerts.config').rules.some(({ id, target }) => id === rule && target.kind === 'mail'))
    return
  const key = `alerts.deferred.${rule}` as const
  const entries = Object.entries(withChanges(settings.get(key), changes))
  // The leader trims the queue to the limit, and reports the recipients that lose a mail.
  storeSetting(applying, key, Object.fromEntries(entries.slice(-2 * maxDeferredPerRule)))
}

export const alertHandlers = {
  'alert.saveRule': { apply: saveRule, by: 'person' },
  'alert.removeRule': { apply: removeRule, by: 'person' },
  'alert.setRelay': { apply: setRelay, by: 'person' },
  'alert.mute': { apply: mute, by: 'person' },
  'alert.notified': { apply: notified, by: 'node' },
  'alert.deferred': { apply: deferred, by: 'node' },
} satisfies Handlers
