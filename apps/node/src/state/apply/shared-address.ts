import {
  formatSharedAddress,
  type SharedAddress,
  sharedAddressSchema,
} from '@holdfast/api/contract/shared-address'
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { storeSetting } from '../store-setting.ts'

const set: Handler<{ shared: SharedAddress | null }> = (applying, payload, actor) => {
  const shared = sharedAddressSchema.nullable().safeParse(payload.shared).data
  if (shared === undefined) return refuse('bad-request', 'The shared address is invalid.')
  const previous = applying.directory.settings.get('cluster.shared-address')
  storeSetting(applying, 'cluster.shared-address', shared)
  applying.audit(actor, {
    action: 'cluster.shared-address-changed',
    target: 'facility',
    detail: {
      address: shared && formatSharedAddress(shared),
      previous: previous && formatSharedAddress(previous),
    },
  })
}

const test: Handler<{ node: string }> = (applying, { node }, actor) =>
  void applying.audit(actor, {
    action: 'cluster.shared-address-tested',
    target: 'facility',
    detail: { node },
  })

export const sharedAddressHandlers = {
  'sharedAddress.set': { apply: set, by: 'person' },
  'sharedAddress.test': { apply: test, by: 'person' },
} satisfies Handlers
