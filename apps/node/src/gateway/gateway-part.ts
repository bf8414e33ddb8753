import { clientAddresses, forHost } from '../cluster/membership/client-addresses.ts'
import type { Listeners } from '../data/changes.ts'
import type { Host } from '../data/host.ts'
import type { Parts } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import { version } from '../platform/version.ts'
import type { Frames } from './frames.ts'
import { Gateway, type GatewayOptions } from './gateway.ts'
import { tellGroups } from './group-frames.ts'

interface Options
  extends Omit<GatewayOptions, 'node' | 'nodes' | 'readOnly' | 'remoteCore' | 'frames'>,
    Pick<Host, 'folder' | 'disk'> {
  standing: Pick<Standing, 'isGateway' | 'remoteCore' | 'readOnly'>
  parts: Pick<Parts, 'frames'>
  /** Clients cannot reach single nodes, and learn none of their addresses. */
  isLoadBalanced: boolean
}

/** The client protocol of a process, with the frames that its parts handle. */
export function gatewayPart({ folder, disk, standing, parts, isLoadBalanced, ...options }: Options): Gateway {
  const gateway = new Gateway({
    ...options,
    node: {
      id: folder.identity.nodeId,
      version,
      // The set-up names the node while it runs.
      get name() {
        return folder.identity.nodeName
      },
    },
    nodes: (host) =>
      isLoadBalanced
        ? []
        : forHost(options.directory, host, clientAddresses(options.directory)).map(({ url }) => url),
    readOnly: standing.readOnly,
    remoteCore: standing.isGateway ? null : standing.remoteCore,
    frames: parts.frames as Frames,
  })
  const groups: Listeners = {
    group: (ids) => tellGroups({ gateway, directory: options.directory, views: options.channelViews }, ids),
  }
  Object.assign(gateway.committed, groups)
  disk.onChange((level, message) => {
    if (level !== 'low')
      gateway.broadcast({ t: 'notice', level: level === 'full' ? 'alert' : 'info', code: 'disk', message })
  })
  return gateway
}
