import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { remedyOf } from './etcd-remedy.ts'

/** What etcd 3.5.16 said in each case. */
test.each([
  [
    'etcd exited (code 1): failed to start etcd: listen tcp 0.0.0.0:7446: bind: address already in use',
    /raftPort/,
  ],
  [
    'etcd exited (SIGABRT): failed to update; persistent storage error: no space left on device',
    /free some space/,
  ],
  ['etcd cannot be started: spawn /usr/bin/etcd ENOENT', /etcdPath/],
  ['etcd exited (code 0): the member has been permanently removed from the cluster', /join it again/],
  [
    'etcd exited (SIGABRT): tocommit(43325) is out of range [lastIndex(42718)]. Was the raft log corrupted, truncated, or lost?',
    /remove the node .* join it again/,
  ],
  ['etcd exited (code 2): panic: freepages: failed to get all reachable pages', /remove the node/],
])('%s', (output, remedy) => {
  expect(inEnglish(remedyOf(output))).toMatch(remedy)
  expect(inEnglish(remedyOf(output))).not.toContain('tocommit')
})
