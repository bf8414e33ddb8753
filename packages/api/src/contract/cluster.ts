/** The cluster of a node: inputs, views, and the service behind the procedures. */
import * as z from 'zod'
import type { Caller, Origin } from './calls.ts'
import { displayNameSchema, nameSchema } from './names.ts'
import type { Pace } from './overview.ts'
import type { HasTexts } from './text-fields.ts'

/** A host name (RFC 1123) or an IP address, without port. */
export const addressSchema = z
  .string()
  .trim()
  .min(1)
  .max(253)
  .regex(/^[\dA-Za-z](?:[\dA-Za-z.:-]*[\dA-Za-z])?$/, 'must be a host name or an IP address, without a port')

const portSchema = z.int().min(1).max(65_535)

const idSchema = z.string().min(1).max(40)

const versionSchema = z.string().min(1).max(40)

/** Bounds of an invitation's life, minutes. */
export const invitationMinutes = { least: 1, usual: 60, most: 7 * 24 * 60 } as const

/** Characters of a join code; it carries addresses, a fingerprint and a secret. */
export const joinCodeCharacters = 2000

export const clusterCreate = z.object({
  /** Where the other nodes reach this one; without it the node's first LAN address is taken. */
  address: addressSchema.optional(),
})
export type ClusterCreate = z.output<typeof clusterCreate>

export const clusterInvite = z.object({
  minutes: z.int().min(invitationMinutes.least).max(invitationMinutes.most).default(invitationMinutes.usual),
})
export type ClusterInvite = z.output<typeof clusterInvite>

/** A P-256 key as SPKI has 91 bytes. */
const publicKeyCharacters = 124

/** The new node, as it asks to be admitted. */
export const clusterAdmit = z.object({
  secret: z.string().min(16).max(100),
  nodeId: idSchema,
  nodeName: nameSchema,
  version: versionSchema,
  address: addressSchema,
  httpsPort: portSchema,
  peerPort: portSchema,
  raftPort: portSchema,
  /** The key by which the members are to know it: P-256, SPKI, DER, base64. Optional, so that a node that is too old is told to update. */
  publicKey: z.base64().length(publicKeyCharacters).optional(),
  /** The key with which it serves clients, in the same form. */
  webKey: z.base64().length(publicKeyCharacters).optional(),
})
export type ClusterAdmit = z.output<typeof clusterAdmit>

export const joinCodeSchema = z.string().trim().min(20).max(joinCodeCharacters)

export const clusterJoin = z.object({
  /** The one-time code of the node that joins. */
  setupCode: z.string().min(1).max(100),
  code: joinCodeSchema,
  nodeName: nameSchema,
  address: addressSchema.optional(),
})
export type ClusterJoin = z.output<typeof clusterJoin>

/** An empty node, as it asks for an invitation with the join key of its set-up file. */
export const clusterRequest = clusterAdmit.pick({ nodeName: true, address: true, raftPort: true }).extend({
  /** Base64url: an HMAC of the facility's CA fingerprint with the join key. */
  proof: z.string().length(43),
})
export type ClusterRequest = z.output<typeof clusterRequest>

export interface RequestedInvitation {
  /** Shows that the facility has the join key too. */
  proof: string
  code: string
  /** The name to join under: that of the replaced member, or a free one. */
  nodeName: string
}

export const clusterOffer = z.object({
  facility: displayNameSchema,
  nodeName: nameSchema,
  /** Base64url: 32 random bytes of the member that offers. */
  nonce: z.string().length(43),
  /**
   * Base64url: the join code, encrypted with a key from the new node's set-up code and the nonce, and bound to the new
   * node's authority, so that nobody between learns it or puts another one in its place.
   */
  sealedCode: z
    .string()
    .min(20)
    .max(joinCodeCharacters * 2),
})
export type ClusterOffer = z.output<typeof clusterOffer>

export const clusterAdd = z.object({
  address: addressSchema,
  port: portSchema.default(7443),
  /** The one-time code on the new node's own screen. */
  setupCode: z.string().min(1).max(100),
  nodeName: nameSchema,
})
export type ClusterAdd = z.output<typeof clusterAdd>

export const clusterRemove = z.object({
  nodeId: idSchema,
  /** Somebody else may have it: nobody is waited for until its keys are of no use. */
  stolen: z.boolean().default(false),
})
export type ClusterRemove = z.output<typeof clusterRemove>

export const invitationInput = z.object({ id: idSchema })

export const clusterAddress = z.object({ address: addressSchema })
export type ClusterAddress = z.output<typeof clusterAddress>

export const clusterRecover = z.object({
  /** The facility's name, typed by the operator. */
  confirm: displayNameSchema,
  /** The plan's index: what was confirmed is what is done. */
  index: z.int().min(0),
})
export type ClusterRecover = z.output<typeof clusterRecover>

/** From a program on the node's own machine, because nobody can sign in without a majority. */
export const clusterRecoverAsRoot = z.object({
  /** What the caller has put into the data folder. */
  proof: z.string().min(1).max(200),
  /** Absent: only the plan is asked for. */
  decided: clusterRecover.optional(),
})
export type ClusterRecoverAsRoot = z.output<typeof clusterRecoverAsRoot>

/**
 * `online`: applies the log as it comes · `joining`: not yet a voter · `restoring`: takes its state from another node ·
 * `diverged`: its state differs from the others' and it serves nobody · `read-only`: it answers, and takes no part in Raft ·
 * `unreachable`: gives no sign of life.
 */
export type MemberState = 'online' | 'joining' | 'restoring' | 'diverged' | 'read-only' | 'unreachable'

export interface ClusterMember {
  nodeId: string
  name: string
  site: string
  /** Host name or address at which the other nodes reach it; null: a single node without `clusterAddress`. */
  address: string | null
  /** Where clients and browsers reach it, such as https://10.0.0.2:7443; null as long as nobody knows. */
  url: string | null
  self: boolean
  leader: boolean
  state: MemberState
  /** What was heard of it in the last seconds: its etcd in Raft, the link from this node to it. */
  contact: { raft: boolean; link: boolean }
  version: string
  /** Why this node refuses the member for its version, with the step to take. */
  refusal?: string
  /** Newest applied entry of the log. */
  index: number
  /** Newest entry that is on its disk whatever happens. */
  durableIndex: number
  /** Entries behind the one who is furthest. */
  lag: number
  /** State chain after `index`, hex. */
  chain: string
  /** Whether its chain equals this node's where both know it; null: nothing to compare yet. */
  chainAgrees: boolean | null
  /** Its clock minus this node's; null: never heard of. */
  clockSkewMs: number | null
  lastSeenAt: number | null
  startedAt: number | null
  /** Its etcd; null while it cannot be asked. */
  etcd: {
    healthy: boolean
    /** One line when it is not. */
    problem: string | null
    version: string
    databaseBytes: number
    databaseInUseBytes: number
    rssBytes: number
    /** Round trip of this node's last proposal to be committed, ms; null: none lately. */
    commitMs: number | null
  } | null
}

export interface ClusterView extends HasTexts {
  mode: 'single' | 'cluster'
  /** Node that answered. */
  nodeId: string
  /** Changes with a recovery from lost quorum; empty on a single node. */
  generation: string
  leader: string | null
  term: number
  voters: number
  /** Voters that have to be there for the cluster to write. */
  quorum: number
  reachableVoters: number
  writable: boolean
  /** One line when it is not writable. */
  reason: string | null
  /** Oldest version among the members: what needs a newer one waits. */
  commonVersion: string
  /** As the node that answered measures it. Absent at a single node. */
  pace?: Pace
  /** Clients reach the members only through a load balancer, not at their `url`. */
  isLoadBalanced?: true
  members: ClusterMember[]
  /** Names of the members whose port for Raft still accepts the keys that removed nodes have. */
  acceptFormerKeys: string[]
  invitations: InvitationView[]
}

export interface InvitationView {
  id: string
  createdBy: string
  createdAt: number
  expiresAt: number
  usedAt: number | null
  /** Name of the node that joined with it. */
  usedBy: string | null
}

/** Who carried out a change: membership changes go through the leader, whichever node was asked. */
export interface CarriedOut {
  nodeId: string
  nodeName: string
  /** Whether the node that was asked handed it on. */
  forwarded: boolean
}

/** What a new node gets on joining. Passes only over TLS that the code's fingerprint vouches for. */
export const admissionSchema = z.object({
  facility: z.string(),
  generation: z.string(),
  /** etcd's first start: NAME=URL,NAME=URL. */
  initialCluster: z.string(),
  /**
   * The facility's authority, and the new node's certificate for clients by it; all PEM. Its key is given over the peer link, to
   * nodes that vote.
   */
  authority: z.object({
    certificate: z.string(),
    key: z.string().nullable(),
    issued: z.string().nullable().exactOptional(),
  }),
  /**
   * The authority between the nodes, and the new node's certificate by it; all PEM. Its key is given over the peer link, to nodes
   * that vote.
   */
  interconnect: z.object({
    certificate: z.string(),
    key: z.string().nullable(),
    bridge: z.string().nullable().exactOptional(),
    former: z.string().nullable().exactOptional(),
    issued: z.string().nullable().exactOptional(),
  }),
  peers: z.array(
    z.object({
      nodeId: z.string(),
      name: z.string(),
      address: z.string(),
      httpsPort: z.number(),
      peerPort: z.number(),
      /** SHA-256 of the public key by which it is known, hex; null: it has none yet. */
      peerKey: z.string().nullable(),
    }),
  ),
})
export type Admission = z.infer<typeof admissionSchema>

/** What recovering from lost quorum would mean. */
export interface RecoveryPlan extends HasTexts {
  /** Its name, which is typed to decide. */
  facility: string
  /** False: the cluster has its quorum, or a node further ahead can be reached. */
  possible: boolean
  /** One line: why, or why not. */
  reason: string
  /** This node's newest entry. */
  index: number
  survivors: {
    nodeId: string
    name: string
    index: number
    reachable: boolean
    self: boolean
    lastSeenAt: number | null
    /** Time of its newest entry, ms since 1970; null: not known. */
    newestAt: number | null
    /** Why it does not vote: its Raft log lacks what it had confirmed; null: it does. */
    loss: string | null
  }[]
  /** Entries that other members are known to have had and this node has not. */
  knownLoss: number
  /** What is lost beyond that, in one line. */
  warning: string
}

export interface ClusterApi {
  status(): Promise<ClusterView>
  /** Makes a single node the first member of a cluster; it restarts within seconds. */
  create(value: ClusterCreate, caller: Caller): Promise<{ address: string }>
  invite(
    value: ClusterInvite,
    caller: Caller,
  ): Promise<{ id: string; code: string; expiresAt: number } & { by: CarriedOut }>
  revokeInvitation(value: { id: string }, caller: Caller): Promise<void>
  /** Called by an empty node that has the join key. A member that has stopped at its address is removed first. */
  requestInvitation(value: ClusterRequest, origin: Origin): Promise<RequestedInvitation>
  /** Called by a new node with the secret of its code; the secret is used up. */
  admit(value: ClusterAdmit, origin: Origin): Promise<Admission>
  /** Called on a node that is not set up: joins the cluster of the code. Needs the node's own set-up code. */
  join(value: ClusterJoin, origin: Origin): Promise<{ facility: string }>
  /**
   * Called by a member on a node that is not set up: offers it a place. Both prove that they know the new node's set-up
   * code without telling it, bound to the certificates at both ends of the connection.
   */
  offer(value: ClusterOffer, origin: Origin): Promise<{ proof: string; facility: string }>
  /** Adds a node that was found on the network, with the code on its own screen. */
  add(value: ClusterAdd, caller: Caller): Promise<{ nodeName: string; by: CarriedOut }>
  /** Removes a member for good; its data cannot be used any more. */
  remove(value: ClusterRemove, caller: Caller): Promise<CarriedOut>
  /** Replaces the keys between the nodes now, or goes on with that without waiting for absent nodes. */
  renewKeys(caller: Caller): Promise<CarriedOut>
  /** Tells the other nodes the new address of this node. */
  setAddress(value: ClusterAddress, caller: Caller): Promise<CarriedOut>
  recoveryPlan(): Promise<RecoveryPlan>
  /** Makes this node the only member after the others are lost for good. */
  recover(value: ClusterRecover, caller: Caller): Promise<{ index: number }>
  /** The plan, which is carried out when it was decided. */
  recoverAsRoot(value: ClusterRecoverAsRoot): Promise<RecoveryPlan>
}
