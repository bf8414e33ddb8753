/** Keeps the import path `@holdfast/api/contract/cluster-inputs` of 0.1.0 working. New code imports the modules below. */
import * as z from 'zod'
import { idSchema } from '../contract/names.ts'

export {
  addressSchema,
  type ClusterAdd,
  type ClusterAddress,
  type ClusterAdmit,
  type ClusterCreate,
  type ClusterInvite,
  type ClusterJoin,
  type ClusterOffer,
  type ClusterRecover,
  clusterAdd,
  clusterAddress,
  clusterAdmit,
  clusterCreate,
  clusterInvite,
  clusterJoin,
  clusterOffer,
  clusterRecover,
  invitationInput,
  invitationMinutes,
  joinCodeCharacters,
  joinCodeSchema,
} from '../contract/cluster.ts'

export const clusterMemberInput = z.object({ nodeId: idSchema })
