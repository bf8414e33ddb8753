import { nodeSettingChange } from '../contract/node-config.ts'
import { nodeTarget } from '../contract/nodes.ts'
import { procedure, router } from './trpc.ts'

const onNode = procedure.input(nodeTarget.prefault({}))

export const nodeConfig = router({
  get: onNode.query(({ ctx, input }) => ctx.services.nodeConfig.get(input)),
  set: procedure
    .input(nodeSettingChange)
    .mutation(({ ctx, input }) => ctx.services.nodeConfig.set(input, ctx.caller)),
  confirm: onNode.mutation(({ ctx, input }) => ctx.services.nodeConfig.confirm(input, ctx.caller)),
  revert: onNode.mutation(({ ctx, input }) => ctx.services.nodeConfig.revert(input, ctx.caller)),
  inputs: onNode.query(({ ctx, input }) => ctx.services.nodeConfig.inputs(input)),
  createMetricsToken: procedure
    .input(nodeTarget)
    .mutation(({ ctx, input }) => ctx.services.nodeConfig.createMetricsToken(input, ctx.caller)),
  revokeMetricsToken: procedure
    .input(nodeTarget)
    .mutation(({ ctx, input }) => ctx.services.nodeConfig.revokeMetricsToken(input, ctx.caller)),
})
