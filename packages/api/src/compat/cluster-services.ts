/** Keeps the import path `@holdfast/api/cluster-services` of 0.1.0 working. New code imports the modules below. */
export type {
  Admission,
  CarriedOut,
  ClusterApi as ClusterService,
  ClusterMember,
  ClusterView,
  InvitationView,
  MemberState,
  RecoveryPlan,
} from '../contract/cluster.ts'
