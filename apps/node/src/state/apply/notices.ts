import type { Handler, Handlers } from '../applying.ts'

/** The person has seen their notices up to this one. */
const seen: Handler<{ upTo: number }> = (applying, { upTo }, actor) => {
  applying.run('UPDATE notice SET isSeen = 1 WHERE personId = ? AND id <= ? AND isSeen = 0', actor.id, upTo)
  applying.changed('notice', actor.id)
}

export const noticeHandlers = {
  'notice.seen': { apply: seen, by: 'person' },
} satisfies Handlers
