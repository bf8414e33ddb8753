/**
 * Which commands a node proposes by itself, as `system`. All others are somebody's, who is in the directory: no node has a
 * reason to appoint people, to set passwords or to change who is in a channel.
 */
import { refuse } from './applying.ts'
import { type Actor, systemActor } from './commands.ts'
import type { Directory } from './directory.ts'
import type { ControlName } from './handlers.ts'
import { presentRulesHold } from './present-rules.ts'

/**
 * `node`: nodes by themselves, and people. `person`: people only. `stranger`: also in the name of somebody whom the facility
 * does not know, such as who tries to sign in.
 */
type Proposer = 'node' | 'person' | 'stranger'

const proposers: Record<ControlName, Proposer> = {
  'person.add': 'person',
  'person.update': 'person',
  'person.setRole': 'person',
  'person.suspend': 'person',
  'person.resume': 'person',
  'person.unlock': 'person',
  'person.erase': 'person',
  'person.eraseAndKeepName': 'person',
  'person.endSessions': 'person',
  'person.setPassword': 'person',
  'person.confirm': 'person',
  'token.create': 'person',
  'token.rotate': 'person',
  'token.revoke': 'person',
  'group.create': 'person',
  'group.update': 'person',
  'group.remove': 'person',
  'group.addMembers': 'person',
  'group.removeMembers': 'person',
  'audit.used': 'node',
  'session.create': 'person',
  'session.end': 'person',
  'session.prove': 'person',
  'session.shown': 'person',
  'session.used': 'node',
  'factor.add': 'person',
  'factor.use': 'person',
  'factor.remove': 'person',
  'factor.useRecoveryCode': 'person',
  'factor.dropPassword': 'person',
  'factor.renewRecoveryCodes': 'person',
  'factor.ask': 'node',
  'factor.reset': 'person',
  'factor.keepKey': 'node',
  'session.sweep': 'node',
  'notice.seen': 'person',
  'login.failed': 'stranger',
  'auth.recover': 'person',
  // An owner without any is given one on the node's machine: holdfast recovery-codes owner.
  'auth.renewRecoveryCodes': 'node',
  'facility.create': 'node',
  'security.event': 'stranger',
  'channel.create': 'person',
  'channel.direct': 'person',
  'channel.update': 'person',
  'channel.archive': 'person',
  'channel.addMembers': 'person',
  'channel.removeMembers': 'person',
  'channel.setMemberRole': 'person',
  'channel.join': 'person',
  'channel.leave': 'person',
  'channel.expire': 'node',
  'message.pin': 'person',
  'message.export': 'person',
  'message.setAside': 'node',
  'message.settle': 'person',
  'file.key': 'node',
  'file.renew-key': 'person',
  'file.rewrapped': 'node',
  'file.add': 'person',
  'file.forget': 'node',
  'file.repaired': 'node',
  'file.expire': 'node',
  'file.decide': 'person',
  'file.remove': 'person',
  'device.enrol': 'person',
  'device.approve': 'person',
  'device.revoke': 'person',
  'device.update': 'person',
  'settings.update': 'person',
  'settings.node': 'person',
  'ca.replace': 'person',
  'ca.end': 'person',
  'ca.trusted': 'node',
  'node.add': 'node',
  'node.update': 'node',
  'node.pinKey': 'node',
  // One that could not be added after all is taken out again.
  'node.remove': 'node',
  'edge.invite': 'person',
  'edge.join': 'node',
  'edge.met': 'node',
  'edge.shown': 'node',
  'edge.line': 'person',
  'edge.remove': 'person',
  'topology.arrange': 'person',
  'topology.setPicture': 'person',
  'grant.create': 'person',
  'grant.revoke': 'person',
  'grant.use': 'person',
  'invitation.create': 'person',
  'invitation.revoke': 'person',
  'cluster.created': 'node',
  'cluster.recovered': 'node',
  'cluster.noted': 'node',
  'cluster.leftOut': 'node',
  'copy.noted': 'node',
  'copy.renewed': 'node',
  'interconnect.begin': 'node',
  'interconnect.step': 'node',
  'interconnect.hurry': 'node',
  'interconnect.end': 'node',
  'audit.key': 'node',
  'audit.checkpoint': 'node',
  'audit.cosign': 'node',
  'audit.disputed': 'node',
  'backup.configure': 'person',
  'backup.key': 'person',
  'backup.made': 'node',
  'backup.failed': 'node',
  'backup.proven': 'person',
  'backup.copied': 'node',
  'backup.deleted': 'node',
  'backup.restored': 'node',
  'rollout.begin': 'person',
  'rollout.step': 'node',
  'rollout.wait': 'node',
  'rollout.stop': 'node',
  'time.confirm': 'node',
  'time.tell': 'node',
  'state.wentBack': 'node',
}

/** Whether a node has a reason to propose the command by itself. */
export const isProposedByNodes = (name: string): boolean => proposers[name as ControlName] === 'node'

/** Refuses a command that has no reason to come from `actor`. */
export function admitProposer(directory: Directory, name: string, actor: Actor): void {
  if (!presentRulesHold(directory)) return
  if (actor.id === systemActor.id) {
    if (!isProposedByNodes(name)) refuse('forbidden', `No node proposes ${name} by itself.`)
  } else if (proposers[name as ControlName] !== 'stranger' && !directory.people.has(actor.id))
    refuse('forbidden', `${name} is proposed by nobody whom this facility knows.`)
}
