import { nodeTarget, restartInput } from '../contract/nodes.ts'
import { procedure, router } from './trpc.ts'

export const nodes = router({
  restart: procedure
    .input(restartInput)
    .mutation(({ ctx, input }) => ctx.services.nodes.restart(input, ctx.caller)),
  restartPlan: procedure.input(nodeTarget).query(({ ctx, input }) => ctx.services.nodes.restartPlan(input)),
})
