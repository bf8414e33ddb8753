import { HoldfastError } from '@holdfast/api/contract/errors'
import type { CourierApi } from '@holdfast/api/contract/local'
import { newId } from '../../platform/random.ts'
import { readCourierKey } from '../../trust/edge-key.ts'
import { notRoot, takeProof } from '../../trust/local-proof.ts'
import type { EdgeLog } from '../edge-log.ts'
import type { StateFrame } from '../link/protocol.ts'
import { courierFile, openCourier, writeCourier } from './courier-file.ts'

/** The edge node's part of a courier: what a line would carry goes into a file, and comes back from it. */
export function edgeCourier({
  dataDir,
  edgeId,
  log,
}: {
  dataDir: string
  edgeId: string
  log: EdgeLog
}): CourierApi {
  const file = courierFile(dataDir)
  const demand = (proof: string) => {
    if (!takeProof(dataDir, proof)) throw notRoot()
  }
  return {
    courierExport: async ({ proof }) => {
      demand(proof)
      const id = newId('f')
      const { since, frames, left, tooOld } = await log.carried.toCore(id)
      await writeCourier(
        file,
        {
          header: { holdfastCourier: 1, id, edge: edgeId, to: 'home', since },
          key: readCourierKey(dataDir),
        },
        frames,
      )
      if (tooOld !== null) return { entries: 0, tooOld }
      return { entries: log.state.waiting - left.length, ...(left.length > 0 && { withFiles: left.length }) }
    },
    courierImport: async ({ proof }) => {
      demand(proof)
      const { header, frames } = await openCourier(file, () => [readCourierKey(dataDir)])
      if (header.to !== 'edge' || header.edge !== edgeId)
        throw new HoldfastError(
          'conflict',
          'This file is not for this edge node: import it at the core first.',
        )
      const before = log.state.waiting
      const refused = await log.carried.fromCore(header, frames as AsyncIterable<StateFrame>)
      await log.offline.courierImported()
      return { isHome: false, entries: Math.max(0, before - log.state.waiting), refused }
    },
  }
}
