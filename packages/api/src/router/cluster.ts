import {
  clusterAdd,
  clusterAddress,
  clusterAdmit,
  clusterCreate,
  clusterInvite,
  clusterJoin,
  clusterOffer,
  clusterRecover,
  clusterRecoverAsRoot,
  clusterRemove,
  clusterRequest,
  invitationInput,
} from '../contract/cluster.ts'
import { open, procedure, router } from './trpc.ts'

export const cluster = router({
  status: procedure.query(({ ctx }) => ctx.services.cluster.status()),
  /** The same as a live query. Every page of staff holds `status`, and would otherwise get it once a second. */
  current: procedure.query(({ ctx }) => ctx.services.cluster.status()),
  create: procedure
    .input(clusterCreate)
    .mutation(({ ctx, input }) => ctx.services.cluster.create(input, ctx.caller)),
  invite: procedure
    .input(clusterInvite)
    .mutation(({ ctx, input }) => ctx.services.cluster.invite(input, ctx.caller)),
  revokeInvitation: procedure
    .input(invitationInput)
    .mutation(({ ctx, input }) => ctx.services.cluster.revokeInvitation(input, ctx.caller)),
  requestInvitation: open
    .input(clusterRequest)
    .mutation(({ ctx, input }) => ctx.services.cluster.requestInvitation(input, ctx.origin)),
  admit: open.input(clusterAdmit).mutation(({ ctx, input }) => ctx.services.cluster.admit(input, ctx.origin)),
  join: open.input(clusterJoin).mutation(({ ctx, input }) => ctx.services.cluster.join(input, ctx.origin)),
  offer: open.input(clusterOffer).mutation(({ ctx, input }) => ctx.services.cluster.offer(input, ctx.origin)),
  add: procedure.input(clusterAdd).mutation(({ ctx, input }) => ctx.services.cluster.add(input, ctx.caller)),
  remove: procedure
    .input(clusterRemove)
    .mutation(({ ctx, input }) => ctx.services.cluster.remove(input, ctx.caller)),
  renewKeys: procedure.mutation(({ ctx }) => ctx.services.cluster.renewKeys(ctx.caller)),
  setAddress: procedure
    .input(clusterAddress)
    .mutation(({ ctx, input }) => ctx.services.cluster.setAddress(input, ctx.caller)),
  recoveryPlan: procedure.query(({ ctx }) => ctx.services.cluster.recoveryPlan()),
  recover: procedure
    .input(clusterRecover)
    .mutation(({ ctx, input }) => ctx.services.cluster.recover(input, ctx.caller)),
  recoverAsRoot: open
    .input(clusterRecoverAsRoot)
    .mutation(({ ctx, input }) => ctx.services.cluster.recoverAsRoot(input)),
})
