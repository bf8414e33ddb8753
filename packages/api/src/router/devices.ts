import { idInput } from '../contract/calls.ts'
import {
  deviceAddKey,
  deviceEnrol,
  deviceOfflineAlert,
  deviceRevoke,
  devicesQuery,
  deviceUpdate,
} from '../contract/devices.ts'
import { procedure, router } from './trpc.ts'

export const devices = router({
  challenge: procedure.mutation(({ ctx }) => ctx.services.devices.challenge(ctx.caller)),
  enrol: procedure
    .input(deviceEnrol)
    .mutation(({ ctx, input }) => ctx.services.devices.enrol(input, ctx.caller)),
  addKey: procedure
    .input(deviceAddKey)
    .mutation(({ ctx: { services, caller, cookieOrigin, storedVoucher = null }, input }) =>
      cookieOrigin === undefined
        ? false
        : services.devices.addKey({ ...input, storedVoucher, origin: cookieOrigin }, caller),
    ),
  origins: procedure.query(({ ctx }) => ctx.services.devices.origins()),
  mine: procedure.query(({ ctx }) => ctx.services.devices.mine(ctx.caller)),
  list: procedure.input(devicesQuery).query(({ ctx, input }) => ctx.services.devices.list(input, ctx.caller)),
  get: procedure.input(idInput).query(({ ctx, input }) => ctx.services.devices.get(input, ctx.caller)),
  approve: procedure
    .input(idInput)
    .mutation(({ ctx, input }) => ctx.services.devices.approve(input, ctx.caller)),
  revoke: procedure
    .input(deviceRevoke)
    .mutation(({ ctx, input }) => ctx.services.devices.revoke(input, ctx.caller)),
  update: procedure
    .input(deviceUpdate)
    .mutation(({ ctx, input }) => ctx.services.devices.update(input, ctx.caller)),
  connections: procedure
    .input(idInput)
    .query(({ ctx, input }) => ctx.services.devices.connections(input, ctx.caller)),
  setOfflineAlert: procedure
    .input(deviceOfflineAlert)
    .mutation(({ ctx, input }) => ctx.services.devices.setOfflineAlert(input, ctx.caller)),
})
