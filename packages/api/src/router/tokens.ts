import {
  tokenCreate,
  tokenRevoke,
  tokenRotate,
  tokenSetAlarmRule,
  tokenSetHeartbeat,
  tokenSetNetworks,
  tokenSetPushCa,
  tokenSetSnmpUser,
} from '../contract/tokens.ts'
import { procedure, router } from './trpc.ts'

export const tokens = router({
  list: procedure.query(({ ctx }) => ctx.services.tokens.list()),
  create: procedure
    .input(tokenCreate)
    .mutation(({ ctx, input }) => ctx.services.tokens.create(input, ctx.caller)),
  rotate: procedure
    .input(tokenRotate)
    .mutation(({ ctx, input }) => ctx.services.tokens.rotate(input, ctx.caller)),
  setPushCa: procedure
    .input(tokenSetPushCa)
    .mutation(({ ctx, input }) => ctx.services.tokens.setPushCa(input, ctx.caller)),
  revoke: procedure
    .input(tokenRevoke)
    .mutation(({ ctx, input }) => ctx.services.tokens.revoke(input, ctx.caller)),
  setAlarmRule: procedure
    .input(tokenSetAlarmRule)
    .mutation(({ ctx, input }) => ctx.services.tokens.setAlarmRule(input, ctx.caller)),
  setHeartbeat: procedure
    .input(tokenSetHeartbeat)
    .mutation(({ ctx, input }) => ctx.services.tokens.setHeartbeat(input, ctx.caller)),
  setNetworks: procedure
    .input(tokenSetNetworks)
    .mutation(({ ctx, input }) => ctx.services.tokens.setNetworks(input, ctx.caller)),
  setSnmpUser: procedure
    .input(tokenSetSnmpUser)
    .mutation(({ ctx, input }) => ctx.services.tokens.setSnmpUser(input, ctx.caller)),
})
