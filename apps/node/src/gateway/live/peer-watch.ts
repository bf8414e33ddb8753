import type { Part } from '../../data/part.ts'
import { Job } from '../../platform/jobs/job.ts'
import type { Directory } from '../../state/directory.ts'
import type { LiveQueries } from './live-queries.ts'

interface Options {
  directory: Pick<Directory, 'nodes'>
  liveQueries: Pick<LiveQueries, 'changed'>
}

/** Reports a change of the members that this node hears. Pages ask the silent ones for alarms that they could not store. */
export function peerWatchPart(
  { directory, liveQueries }: Options,
  isHeard: (nodeId: string) => boolean,
): Part {
  let reported = ''
  const run = () => {
    const silent = [...directory.nodes.keys()].filter((id) => !isHeard(id)).join()
    if (silent !== reported) liveQueries.changed('peers')
    reported = silent
  }
  return { name: 'peer-watch', jobs: [new Job({ name: 'peer-watch', everyMs: 1000, run })] }
}
