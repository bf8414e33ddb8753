/**
 * Holds each command to those who may propose it (`by`, beside its handler). Most are somebody's, who is in the directory: no
 * node has a reason to appoint people, to set passwords or to change who is in a channel.
 */
import { type Handling, refuse } from './applying.ts'
import { type Actor, systemActor } from './commands.ts'
import type { Directory } from './directory.ts'

/** Refuses a command that has no reason to come from `actor`. */
export function admitProposer(
  directory: Directory,
  { name, by }: { name: string; by: Handling<never>['by'] },
  actor: Actor,
): void {
  if (actor.id === systemActor.id) {
    if (by !== 'node') refuse('forbidden', `A node may not propose ${name} by itself.`)
  } else if (by !== 'stranger' && !directory.people.has(actor.id))
    refuse('forbidden', `${name} was proposed by an unknown user.`)
}
