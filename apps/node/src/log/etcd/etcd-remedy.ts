import { msg, type NodeText } from '@holdfast/api/contract/node-text'

/** What etcd says when it cannot run → what an operator does about it. */
const remedies: readonly (readonly [output: RegExp, remedy: NodeText])[] = [
  [/no space left on device/i, msg`The disk is full: free some space.`],
  [
    /address already in use/i,
    msg`Another program uses one of its ports: stop it, or change etcdPort or raftPort.`,
  ],
  [/cannot be started/i, msg`The etcd binary is missing or cannot be run: reinstall etcd, or set etcdPath.`],
  [
    /permission denied/i,
    msg`etcd cannot read or write its files: make the user that runs Holdfast the owner of the data folder.`,
  ],
  [
    /permanently removed|has already been removed/i,
    msg`This node was removed from the cluster: stop it and join it again (holdfast cluster join).`,
  ],
]

/** For every other cause, damaged files and a log that lacks its end among them. */
const replace = msg`Restart the node. If that does not help, its Raft log is damaged: remove the node from the cluster and join it again with its existing data folder (holdfast cluster join). Messages that only it holds return to their senders as undelivered.`

/** @param output etcd's last error output */
export const remedyOf = (output: string): NodeText =>
  remedies.find(([pattern]) => pattern.test(output))?.[1] ?? replace
