/**
 * Holds each command to those who may propose it (`by`, beside its handler). Most are somebody's, who is in the directory: no
 * node has a reason to appoint people, to set passwords or to change who is in a channel.
 */
import { refuse } from './applying.ts'
import { type Actor, systemActor } from './commands.ts'
import type { Directory } from './directory.ts'
import { handlers } from './handlers.ts'

/** Whether a node has a reason to propose the command by itself. */
export const isProposedByNodes = (name: string): boolean => handlers[name]?.by === 'node'

/** Refuses a command that has no reason to come from `actor`. */
export function admitProposer(directory: Directory, name: string, actor: Actor): void {
  if (actor.id === systemActor.id) {
    if (!isProposedByNodes(name)) refuse('forbidden', `A node may not propose ${name} by itself.`)
  } else if (handlers[name]?.by !== 'stranger' && !directory.people.has(actor.id))
    refuse('forbidden', `${name} was proposed by an unknown user.`)
}
