import { expect, test } from 'vitest'
import { sourceFiles } from './source-files.ts'

const source = 'apps/node/src/'
/** Periodic work belongs in a `Job`, which reports its failure. These files have a reason for a timer of their own. */
const exceptions = {
  'edge/link/core-link.ts': 'heartbeat of the edge link',
  'http/ntfy/pager-streams.ts': "ntfy's keepalive",
  'log/etcd/node-reports.ts': 'heartbeat between members',
  'log/writer-loop.ts': 'paces one task in a worker thread',
  'peer/peer-links.ts': 'heartbeat of the peer link',
  'peer/snapshot-sender.ts': 'progress and timeout of one transfer',
  'platform/memory-reducer.ts': 'runs in worker threads, which have no scheduler',
  'platform/sd-notify.ts': "systemd's watchdog",
  'services/network/discovery/discovery.ts': 'beacons and mDNS queries',
  'services/network/edges/link/link-watch.ts': 'heartbeat of the edge link',
}

test('only heartbeats and worker threads call setInterval', () => {
  const found = sourceFiles()
    .filter(({ path }) => path.startsWith(source) && !/\.test\.ts$|-fixture\.ts$/.test(path))
    .filter(({ text }) => /\bsetInterval\(/.test(text))
    .map(({ path }) => path.slice(source.length))
  expect(found.sort()).toEqual(Object.keys(exceptions))
})
