import { readdirSync, readFileSync } from 'node:fs'

/** USER_HZ is 100 on every supported architecture. */
const tickMs = 10

export interface ProcessStatus {
  id: number
  name: string
  parent: number
  isStopped: boolean
  /** The user and system time of the process and of its ended children. */
  ticks: number
}

/** The user and system time of this process and all its descendants, running or ended. */
export function processorMs(): number {
  return processTree().reduce((sum, { ticks }) => sum + ticks, 0) * tickMs
}

/** This process, followed by all its descendants. */
export function processTree(): ProcessStatus[] {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readProcess)
  const children = Map.groupBy(processes, ({ parent }) => parent)
  const tree = processes.filter(({ id }) => id === process.pid)
  for (const { id } of tree) tree.push(...(children.get(id) ?? []))
  return tree
}

/** Reads fields 2 to 4 and 14 to 17 of proc_pid_stat(5). */
function readProcess(id: string): ProcessStatus[] {
  try {
    const stat = readFileSync(`/proc/${id}/stat`, 'latin1')
    const name = stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')'))
    const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    const ticks = fromThird.slice(11, 15).reduce((sum, field) => sum + Number(field), 0)
    return [{ id: Number(id), name, parent: Number(fromThird[1]), isStopped: fromThird[0] === 'T', ticks }]
  } catch {
    // The process has ended meanwhile.
    return []
  }
}
