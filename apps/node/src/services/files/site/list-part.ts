import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Part } from '../../../data/part.ts'
import type { StateView } from '../../../data/state-view.ts'
import { listFiles } from '../sent-files.ts'

/** An edge node lists files from its replica. Other calls go to the core. */
export function fileListPart(state: Pick<StateView, 'db' | 'directory'>): Part {
  const onCore = async () => {
    throw new HoldfastError('busy', 'The link to the core is down. Try again when the link is restored.')
  }
  return {
    name: 'file-list',
    api: {
      files: {
        list: async (query, caller) => listFiles(state, query, caller),
        remove: onCore,
        renewKey: onCore,
      },
    },
  }
}
