import { LocalLog } from '../log/local-log.ts'
import type { Log } from '../log/log.ts'
import { Proposer } from '../log/proposer.ts'
import { Passwords } from '../trust/passwords.ts'
import { SetupCode } from '../trust/setup-code.ts'
import { NodeCalls } from './calls/node-calls.ts'
import type { Host } from './host.ts'
import { type StateView, viewState } from './state-view.ts'

/** A view that may also change the state and knows its secrets: a single node's, or that of a member of a cluster. */
export interface Authority extends StateView {
  log: Log
  proposer: Proposer
  nodeCalls: NodeCalls
  passwords: Passwords
  setupCode: SetupCode
}

export function makeAuthority(host: Host, log: Log): Authority {
  const view = viewState(host)
  return {
    ...view,
    log,
    proposer: new Proposer(log),
    nodeCalls: new NodeCalls(view),
    passwords: new Passwords(host.logger),
    setupCode: new SetupCode(host.folder.path, host.clock),
  }
}

/** The log of a node that is alone: its own database. */
export function localLog({ folder, clock, logger, holds, batchFailed }: Host): LocalLog {
  return new LocalLog({
    databaseFile: folder.clusterFile,
    nodeId: folder.identity.nodeId,
    clock,
    logger,
    held: () => holds.reason,
    onFailure: batchFailed,
  })
}
