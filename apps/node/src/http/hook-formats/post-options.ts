/** The options of a webhook message other than those of alarms: `priority`, `id`, `reply` and `files`. */
import { messagePost } from '@holdfast/api/contract/messages'
import { type Fields, isFields, priorityOf } from './notification.ts'
import { hasSlackFields } from './slack.ts'

const optionNames = ['priority', 'id', 'reply', 'files'] as const

/** The options that are present, normalized but not validated. */
export function optionsOf({ priority, id, reply, files }: Fields): Fields {
  // Mattermost nests the priority.
  const word = isFields(priority) ? priority.priority : priority
  const options = {
    priority: priorityOf(word) ?? word,
    id: typeof id === 'number' ? String(id) : id,
    reply: typeof reply === 'string' && /^\d+$/.test(reply) ? Number(reply) : reply,
    files,
  }
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value != null && value !== ''))
}

/** The priority that the URL asks for, which only a body in Holdfast's own format can lower. */
export const urlPriority = (query: Fields, alarm: { ack?: unknown }): unknown =>
  optionsOf(query).priority ?? (query.ack && alarm.ack ? 'urgent' : undefined)

function validOnly(body: Fields): Fields {
  const options = optionsOf(body)
  const valid = optionNames.filter(
    (name) => name in options && messagePost.shape[name].safeParse(options[name]).success,
  )
  return Object.fromEntries(valid.map((name) => [name, options[name]]))
}

export function validOptionsIn(body: Fields): Fields {
  if ('text' in body) return validOnly(body)
  // Without `text`, an `id` usually names a host or a check. As an idempotency key it would drop every later alarm.
  return isFields(body.priority) || hasSlackFields(body) ? validOnly({ priority: body.priority }) : {}
}
