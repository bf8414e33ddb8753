/** Serializes the events of ntfy's subscribe protocol. */
import type { Pager } from '../pager-registry.ts'
import { ackToken } from './ack-token.ts'
import type { Notification } from './notifications.ts'

export interface EventHead {
  id: string
  /** Milliseconds since 1970. */
  at: number
}

/** IDs and topics consist of characters that need no escaping. */
const head = ({ id, at }: EventHead, event: string, topic: string): string =>
  `{"id":"${id}","time":${Math.floor(at / 1000)},"event":"${event}","topic":"${topic}"`

export const controlEvent = (event: EventHead, name: 'open' | 'keepalive', topic: string): string =>
  `${head(event, name, topic)}}`

export const clearEvent = (event: EventHead, topic: string, sequenceId: string): string =>
  `${head(event, 'message_clear', topic)},"sequence_id":"${sequenceId}"}`

/** The fields that all recipients share are serialized once. */
const sharedFields = new WeakMap<Notification, string>()

/** @param origin the address at which the phone reached this node; it needs no escaping */
export function messageEvent(
  event: EventHead,
  sequenceId: string,
  notification: Notification,
  { pager, origin }: { pager: Pager; origin: string },
): string {
  const { title, message, priority, path, buttons } = notification
  let shared = sharedFields.get(notification)
  if (shared === undefined) {
    shared = JSON.stringify({ title, message, priority }).slice(1, -1)
    sharedFields.set(notification, shared)
  }
  const click = path === undefined ? '' : `,"click":"${origin}${path}"`
  const text = `${head(event, 'message', pager.topic)},"sequence_id":"${sequenceId}",${shared}${click}`
  if (buttons === undefined) return `${text}}`
  let actions = ''
  for (const { id, label, claim, keeps } of buttons) {
    const request = `"url":"${origin}/${pager.topic}/ack","method":"POST","headers":{"Authorization":"Bearer ${ackToken(pager, claim)}"}`
    actions += `${actions && ','}{"id":"${id}","action":"http","label":${JSON.stringify(label)},"clear":${!keeps},${request}}`
  }
  return `${text},"actions":[${actions}]}`
}
