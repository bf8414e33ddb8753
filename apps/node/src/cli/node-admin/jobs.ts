import { jobState } from '@holdfast/api/contract/jobs'
import type { Command } from 'commander'
import { dateTime, printRows } from '../output.ts'
import { openRemote, type RemoteFlags, remoteCommand } from '../remote.ts'

export function nodeJobsCommand(): Command {
  return remoteCommand('jobs')
    .description("List a node's background jobs, failing jobs first.")
    .option('--node <name>', 'node name or id; default: the node that answers')
    .action(list)
}

async function list(flags: RemoteFlags & { node?: string }): Promise<void> {
  await using remote = await openRemote(flags)
  const jobs = await remote.api.nodeJobs.list.query({ node: flags.node })
  printRows(jobs, {
    json: flags.json,
    empty: 'The node is starting and has no jobs yet.',
    columns: [
      { title: 'job', value: ({ name, worker }) => (worker === null ? name : `${name} (${worker})`) },
      { title: 'state', value: (job) => jobState(job) },
      { title: 'last success', value: ({ lastSuccessAt: at }) => (at === null ? null : dateTime(at)) },
      { title: 'error', value: ({ error }) => error },
    ],
  })
}
