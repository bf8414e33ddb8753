import type { Applying } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { tell } from '../notices.ts'

/** Removes one of the actor's own second factors, and tells them. It checks no rule. */
export function removeFactor(
  applying: Applying,
  { id, kind, name }: { id: string; kind: string; name: string },
  actor: Actor,
): void {
  applying.run('DELETE FROM factor WHERE id = ?', id)
  applying.changed('person', actor.id)
  applying.audit(actor, {
    action: 'factor.removed',
    target: actor.id,
    detail: { name: actor.name, kind, factor: name },
  })
  tell(applying, actor.id, 'factor-removed', { name, remote: actor.remote })
}
