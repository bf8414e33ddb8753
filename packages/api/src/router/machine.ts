import {
  networkChange,
  networkDecision,
  networkToken,
  powerInput,
  timeServersChange,
} from '../contract/machine.ts'
import { nodeTarget } from '../contract/nodes.ts'
import { open, procedure, router } from './trpc.ts'

const target = nodeTarget.prefault({})

export const machine = router({
  network: procedure.input(target).query(({ ctx, input }) => ctx.services.machine.network(input)),
  changeNetwork: procedure
    .input(networkChange)
    .mutation(({ ctx, input }) => ctx.services.machine.changeNetwork(input, ctx.caller)),
  confirmNetwork: procedure
    .input(networkDecision)
    .mutation(({ ctx, input }) => ctx.services.machine.confirmNetwork(input, ctx.caller)),
  confirmNetworkByToken: open
    .input(networkToken)
    .mutation(({ ctx, input }) => ctx.services.machine.confirmNetworkByToken(input)),
  revertNetwork: procedure
    .input(networkDecision)
    .mutation(({ ctx, input }) => ctx.services.machine.revertNetwork(input, ctx.caller)),
  timeServers: procedure.input(target).query(({ ctx, input }) => ctx.services.machine.timeServers(input)),
  setTimeServers: procedure
    .input(timeServersChange)
    .mutation(({ ctx, input }) => ctx.services.machine.setTimeServers(input, ctx.caller)),
  platform: procedure.input(target).query(({ ctx, input }) => ctx.services.machine.platform(input)),
  power: procedure
    .input(powerInput)
    .mutation(({ ctx, input }) => ctx.services.machine.power(input, ctx.caller)),
  updateBootLoader: procedure
    .input(target)
    .mutation(({ ctx, input }) => ctx.services.machine.updateBootLoader(input, ctx.caller)),
})
