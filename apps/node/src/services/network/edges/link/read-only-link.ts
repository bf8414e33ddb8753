/** The link between a site and a cluster member that cannot write; see "Without a quorum" in ../DESIGN.md. */

import type { WebSocket } from 'ws'
import type { CoreFrame, ReplicaPosition } from '../../../../edge/link/protocol.ts'
import type { Log } from '../../../../log/log.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { linkBoundary } from '../../../../platform/error-boundary.ts'
import type { Logger } from '../../../../platform/logger.ts'
import type { Directory } from '../../../../state/directory.ts'
import { parseEdgeFrame } from './edge-frames.ts'
import type { EdgeLink } from './edge-link.ts'
import { closeWhen, watchLink } from './link-watch.ts'

interface Core {
  logger: Logger
  directory: Pick<Directory, 'channelsByNo'>
  log: Pick<Log, 'index'>
  clock: Pick<Clock, 'monotonic'>
  /** Whether this node is a cluster member that serves reads but no writes. */
  isReadOnlyMember: () => boolean
}

/** Whether this node's state is newer than a site's on the same timeline. Replicating an older one would roll the site back. */
export const isNewerThan = (
  position: ReplicaPosition,
  { log, directory }: Pick<Core, 'log' | 'directory'>,
): boolean =>
  position.index < log.index &&
  position.heads.every(([no, head]) => head <= (directory.channelsByNo.get(no)?.head ?? -1))

export function serveReadOnly(
  core: Core,
  {
    socket,
    line,
    place: position,
    forwardsPages,
  }: { socket: WebSocket; line: EdgeLink; place: ReplicaPosition; forwardsPages: boolean },
): void {
  const replicates = isNewerThan(position, core)
  const { index } = core.log
  socket.send(JSON.stringify({ t: 'read-only', forwardsPages } satisfies CoreFrame))
  line.beginReadOnly(replicates ? position : null)
  watchLink(socket, core.clock)
  const boundary = linkBoundary(core.logger, socket, { transport: 'edge link' })
  socket.on(
    'message',
    boundary.guard((data) => {
      const frame = parseEdgeFrame(String(data))
      if (frame?.t === 'pager') line.subscribePager(frame.request)
      else socket.terminate()
    }),
  )
  closeWhen(socket, () => !core.isReadOnlyMember() || (!replicates && core.log.index > index))
}
