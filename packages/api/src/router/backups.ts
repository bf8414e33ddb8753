import { backupTestFailedInput } from '../contract/backup-test.ts'
import {
  backupFileInput,
  backupKeyInput,
  backupProofInput,
  backupSettingsInput,
  backupTestInput,
} from '../contract/backups.ts'
import { procedure, router } from './trpc.ts'

export const backups = router({
  status: procedure.query(({ ctx }) => ctx.services.backups.status()),
  list: procedure.query(({ ctx }) => ctx.services.backups.list()),
  create: procedure.mutation(({ ctx }) => ctx.services.backups.create(ctx.caller)),
  configure: procedure
    .input(backupSettingsInput)
    .mutation(({ ctx, input }) => ctx.services.backups.configure(input, ctx.caller)),
  setKey: procedure
    .input(backupKeyInput)
    .mutation(({ ctx, input }) => ctx.services.backups.setKey(input, ctx.caller)),
  markKeySaved: procedure.mutation(({ ctx }) => ctx.services.backups.markKeySaved(ctx.caller)),
  remove: procedure
    .input(backupFileInput)
    .mutation(({ ctx, input }) => ctx.services.backups.remove(input, ctx.caller)),
  endDrill: procedure.mutation(({ ctx }) => ctx.services.backups.endDrill(ctx.caller)),
  test: procedure
    .input(backupTestInput)
    .mutation(({ ctx, input }) => ctx.services.backups.test(input, ctx.caller)),
  testFailed: procedure
    .input(backupTestFailedInput)
    .mutation(({ ctx, input }) => ctx.services.backups.testFailed(input, ctx.caller)),
  proven: procedure
    .input(backupProofInput)
    .mutation(({ ctx, input }) => ctx.services.backups.proven(input, ctx.caller)),
})
