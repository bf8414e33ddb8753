/** A node's certificates, its listening ports, and the destinations that only this node has. */
import { Resolver } from 'node:dns'
import type { DiscoverySettings } from '@holdfast/api/contract/discovery'
import {
  type ListeningPort,
  type NodeDestination,
  type NodeSecurity,
  securityLimits,
} from '@holdfast/api/contract/security'
import { withTexts } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../config/config.ts'
import type { DataFolder } from '../../../data/data-folder.ts'
import type { Parts } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { networkCards } from '../../../machine/network/cards.ts'
import { savedSettings, savedTimeServers } from '../../../machine/network/saved-network.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import type { Clock } from '../../../platform/clock.ts'
import { asNodeText, truncated } from '../../../platform/texts.ts'
import type { Directory } from '../../../state/directory.ts'
import { validity } from '../../../trust/certificates.ts'
import { type Served, servedCertificate } from './site-certificate.ts'

export type NodeNetwork = Pick<
  NodeSecurity,
  'certificateExpiresAt' | 'siteCertificate' | 'certificateFileError' | 'texts' | 'ports' | 'destinations'
>

export interface NodeNetworkOptions {
  folder: Pick<DataFolder, 'identity' | 'trust'>
  config: Pick<Config, 'peerPort' | 'raftPort' | 'beaconPort'>
  directory: Pick<Directory, 'nodes'>
  standing: Pick<Standing, 'mode' | 'remoteCore'>
  parts: Pick<Parts, 'status'>
  nodeSettings: { read(): { discovery: DiscoverySettings } }
  siteCertificate: Served
  clock: Pick<Clock, 'now'>
  httpsPort: () => number
}

const mdnsPort = 5353

const listening =
  (protocol: ListeningPort['protocol']) =>
  (service: ListeningPort['service'], port: number | false | null | undefined): ListeningPort[] =>
    port ? [{ service, port, protocol }] : []
const tcp = listening('tcp')
const udp = listening('udp')

const httpsPorts = (...ports: (number | null)[]) => [...new Set(ports)].flatMap((port) => tcp('https', port))

const destinations = (purpose: NodeDestination['purpose'], addresses: readonly string[]): NodeDestination[] =>
  [...new Set(addresses)].map((address) => ({ purpose, address }))

/** @param coreUrls of an edge node */
export function nodeNetwork(options: NodeNetworkOptions, coreUrls: readonly string[] = []): NodeNetwork {
  const { folder, config, directory, standing } = options
  const { fileError } = options.siteCertificate
  const { inputPorts, managedPort } = options.parts.status()
  const { discovery } = options.nodeSettings.read()
  const hasBeacon = discovery.enabled && discovery.beacon
  const isMember = standing.mode === 'cluster' && standing.remoteCore === null
  const members = [...directory.nodes.values()].flatMap(({ id, address }) =>
    isMember && id !== folder.identity.nodeId && address !== null ? [address] : [],
  )
  return {
    certificateExpiresAt: validity(folder.trust.node.certificate).until,
    siteCertificate: servedCertificate(options.siteCertificate, options.clock.now()),
    ...withTexts({
      certificateFileError: fileError && truncated(asNodeText(fileError), securityLimits.errorChars),
    }),
    ports: [
      ...httpsPorts(options.httpsPort(), managedPort),
      ...tcp('peer', isMember && config.peerPort),
      ...tcp('raft', isMember && config.raftPort),
      ...udp('mdns', discovery.enabled && discovery.mdns && mdnsPort),
      ...udp('beacon', hasBeacon && config.beaconPort),
      ...tcp('syslog', inputPorts.syslogPort),
      ...udp('syslog', inputPorts.syslogPort),
      ...udp('snmp', inputPorts.snmpPort),
      ...tcp('smtp', inputPorts.smtpPort),
      ...tcp('mqtt', inputPorts.mqttPort),
    ],
    destinations: [
      ...destinations('core', coreUrls),
      ...destinations('member', members),
      ...destinations('static-peer', hasBeacon ? discovery.staticPeers : []),
    ],
  }
}

export const relayNetwork = (
  { port, managedPort }: { port: number; managedPort: number | null },
  coreUrls: readonly string[],
): NodeNetwork => ({
  certificateExpiresAt: null,
  siteCertificate: null,
  certificateFileError: null,
  ports: httpsPorts(port, managedPort),
  destinations: destinations('core', coreUrls),
})

/** Other platforms have their time servers in the host system. */
export function machineDestinations(paths: AppliancePaths, isAppliance: boolean): NodeDestination[] {
  const cards = isAppliance ? savedSettings(paths, networkCards(paths)) : []
  // A new resolver rereads resolv.conf. If that lists no server, it answers 127.0.0.1, where an appliance has none.
  const servers = new Resolver().getServers().filter((server) => !isAppliance || server !== '127.0.0.1')
  return [
    ...destinations('dns', [...cards.flatMap(({ dns }) => dns), ...servers]),
    ...destinations('time', isAppliance ? savedTimeServers(paths) : []),
  ]
}
