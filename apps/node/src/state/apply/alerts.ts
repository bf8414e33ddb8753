/** Delivery rules, the default delivery, the mail relay, mutes, and the record of sent notifications. */
import {
  type AlertMute,
  type AlertRule,
  alertKey,
  alertLimits,
  type DefaultDeliverySet,
} from '@holdfast/api/contract/alerts'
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
import { defaultRecipients, defaultRuleId, deliveryRules } from '../default-delivery.ts'
import { directChannelId } from '../direct-pairs.ts'
import { facilitySettings } from '../facility-settings.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'
import { cancelAlarmsIn } from './alarms.ts'
import { addMembers, groupLike, openPair, setMemberRole } from './channels.ts'
import { demandManager } from './members.ts'
import { dropOwner, setOwner } from './ownership.ts'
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

/** The program has no token and cannot read. */
function createSender(applying: Applying, { id, name }: NewSender, actor: Actor): void {
  const account = { name, displayName: 'Holdfast alerts', role: 'member', kind: 'service' } as const
  insertPerson(applying, { ...account, id, passwordHash: null, mustChange: false })
  applying.run("UPDATE person SET can = 'post', networks = '' WHERE id = ?", id)
  applying.changed('person', id)
  applying.audit(actor, { action: 'person.added', target: id, detail: account })
}

/**
 * Lets the sending program post in a channel in which the actor may post.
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
  const { id } = sender ?? newSender
  if (sender === undefined) createSender(applying, newSender, actor)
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
  if (JSON.stringify(before?.target) !== JSON.stringify(target)) {
    // New recipients get the alerts that are already open.
    deleteSetting(applying, `alerts.notified.${id}`)
    setOwner(applying, id, actor)
  }
  if (target.kind !== 'mail') deleteSetting(applying, `alerts.deferred.${id}`)
  const rules = isNew ? [...config.rules, rule] : config.rules.map((each) => (each.id === id ? rule : each))
  storeSetting(applying, 'alerts.config', { ...config, rules, senderId })
  applying.audit(actor, { action: 'alert.rule-saved', target: id, detail: { ...facts, ...target } })
}

const removeRule: Handler<{ version: number; id: string }> = (applying, { version, id }, actor) => {
  const config = configAt(applying, version)
  const { name } = ruleOf(config, id)
  dropOwner(applying, id)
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
  if (relay === null) dropOwner(applying, 'mail-relay')
  else setOwner(applying, 'mail-relay', actor)
  const { host = null, port, security, from, user, ca = null } = relay ?? {}
  const detail = host === null ? { host } : { host, port, security, from, user, hasCa: ca !== null }
  applying.audit(actor, { action: 'alert.relay-changed', target: 'facility', detail })
}

const setDefault: Handler<DefaultDeliverySet> = (applying, { isOn }, actor) => {
  if (applying.directory.settings.get('alerts.defaultOff') !== isOn) return
  storeSetting(applying, 'alerts.defaultOff', !isOn)
  applying.audit(actor, { action: 'alert.default-changed', target: 'facility', detail: { isOn } })
}

/** @returns the ID of the sending program */
function ensureSender(applying: Applying, newSender: NewSender, actor: Actor): string {
  const config = applying.directory.settings.get('alerts.config')
  const known = applying.directory.people.get(config.senderId ?? '')
  if (known !== undefined && known.status !== 'erased') return known.id
  createSender(applying, newSender, actor)
  // The version counts the changes of staff, whose next save must not conflict with this.
  applying.run(
    "INSERT INTO setting (key, value, version, updatedAt) VALUES ('alerts.config', ?, 0, ?) ON CONFLICT (key) DO UPDATE SET value = excluded.value",
    JSON.stringify({ ...config, senderId: newSender.id }),
    applying.at,
  )
  applying.changed('setting', 'alerts.config')
  return newSender.id
}

/** Makes the current owners and operators the recipients of the default delivery. */
const followRoles: Handler<{ newSender: NewSender }> = (applying, { newSender }, actor) => {
  const { directory } = applying
  const senderId = ensureSender(applying, newSender, actor)
  const retentionDays = facilitySettings(directory).defaultRetentionDays
  const recipients: Record<string, string> = {}
  for (const { id } of defaultRecipients(directory)) {
    const people: [string, string] = [senderId, id]
    recipients[id] = openPair(
      applying,
      { id: directChannelId(...people), people, retentionDays },
      actor,
    ) as string
  }
  for (const [personId, channelId] of Object.entries(directory.settings.get('alerts.recipients'))) {
    if (recipients[personId] === channelId) continue
    deleteSetting(applying, `alerts.notified.${defaultRuleId(personId)}`)
    // They would never get their all-clear.
    const channel = directory.channels.get(channelId)
    if (channel !== undefined) cancelAlarmsIn(applying, channel, actor)
  }
  storeSetting(applying, 'alerts.recipients', recipients)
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
  if (!deliveryRules(directory).some(({ id }) => id === rule)) return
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
  'alert.setDefault': { apply: setDefault, by: 'person' },
  'alert.followRoles': { apply: followRoles, by: 'node' },
  'alert.mute': { apply: mute, by: 'person' },
  'alert.notified': { apply: notified, by: 'node' },
  'alert.deferred': { apply: deferred, by: 'node' },
} satisfies Handlers
