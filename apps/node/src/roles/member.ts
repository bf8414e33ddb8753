import { clientAddresses } from '../cluster/client-addresses.ts'
import { ClusterNode } from '../cluster/cluster-node.ts'
import { FacilityKey } from '../cluster/facility-key.ts'
import { leaveOriginal } from '../cluster/leave-original.ts'
import { LeftOut } from '../cluster/left-out.ts'
import { MemberAlerts } from '../cluster/member-alerts.ts'
import { MemberKeys } from '../cluster/member-keys.ts'
import { joining, MemberPart, standingOf } from '../cluster/member-part.ts'
import { InterconnectRotation } from '../cluster/rotation.ts'
import { services } from '../config/config.ts'
import { makeAuthority } from '../data/authority.ts'
import type { Membership } from '../data/membership.ts'
import { Parts } from '../data/part.ts'
import { version } from '../platform/version.ts'
import { MemberCluster } from '../services/cluster/member-cluster.ts'
import { MemberFiles } from '../services/files/member-files.ts'
import { ClusterRollout } from '../services/updates/cluster-rollout.ts'
import { MemberMachines } from '../services/updates/member-machines.ts'
import { nodeParts } from './node-parts.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'

/** A node that shares the log with the other members of a cluster. */
export function member(options: NodeRoleOptions, membership: Membership): NodeRole {
  const { host, listeningSockets, restart } = options
  // Its services cannot be in other processes: these would have to take part in the cluster.
  const config = { ...options.config, services: [...services] }
  const { folder, clock, machineClock, logger, holds, values, batchFailed } = host
  const cluster = new ClusterNode(
    { folder, membership, config, version, clock: machineClock, time: clock, logger, holds, values, restart },
    batchFailed,
  )
  const core = makeAuthority(host, cluster.log)
  const machines = new MemberMachines(core, cluster)
  const parts = new Parts()
  const { part, setup } = nodeParts({
    core,
    standing: standingOf(cluster),
    parts,
    config,
    listeningSockets,
    snapshots: cluster.snapshots,
    cluster: { material: new MemberKeys(folder).forPeers, isThere: (id) => cluster.attendance.isThere(id) },
    onNewCertificates: () => cluster.reload(),
    others: () => machines.ask(),
    copy: {
      renew: () => {
        leaveOriginal(folder)
        restart('this copy leaves the member its place')
      },
      leave: restart,
      place: () => {
        const { address = null, httpsPort: port = null } =
          core.directory.nodes.get(folder.identity.nodeId) ?? {}
        return address === null || port === null ? null : { address, port }
      },
    },
  })
  const httpsPort = () => part.web.port
  const service = new MemberCluster({
    core,
    cluster,
    config,
    setup,
    startedAt: clock.now(),
    pace: () => part.overview.api.overview.pace.latest,
    httpsPort,
    restart,
  })
  const others = () =>
    clientAddresses(core.directory, folder.identity.nodeId, (id) => cluster.log.reports.alive(id))
  parts.use([
    part.time,
    part.index,
    part.audit,
    part.disk,
    part.presence,
    part.marks,
    part.access,
    part.auth,
    part.duties,
    part.people,
    part.tokens,
    part.outgoing,
    part.grants,
    part.notices,
    part.use,
    part.channels,
    part.messages,
    part.intake,
    part.lost,
    part.files,
    new MemberFiles(core, cluster, part.files),
    part.devices,
    part.settings,
    part.overview,
    part.retention,
    part.backups,
    part.updates,
    new ClusterRollout({ core, cluster, machines, updates: part.updates }),
    { name: 'members', api: { cluster: service, others } },
    part.web,
    part.gateway,
    part.edges,
    part.topology,
    new LeftOut(core),
    new MemberPart({
      core,
      cluster,
      broadcast: (frame) => part.gateway.broadcast(frame),
      drain: (reason) => {
        part.gateway.drain(reason)
        part.web.drain()
      },
      httpsPort,
    }),
    new MemberAlerts(core, cluster),
    new InterconnectRotation(core, cluster),
    new FacilityKey(core, cluster, () => part.certificates.look()),
    joining(core, cluster),
    part.certificates,
    part.ca,
    part.copies,
    part.discovery,
  ])
  return { role: new Role(core, parts), port: httpsPort, setupCode: async () => null }
}
