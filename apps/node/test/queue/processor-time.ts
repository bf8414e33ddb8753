import { readdirSync, readFileSync } from 'node:fs'

/** USER_HZ is 100 on every supported architecture. */
const tickMs = 10

/** The user and system time of this process and all its descendants, running or ended (proc_pid_stat(5), fields 4 and 14 to 17). */
export function processorMs(): number {
  const processes = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(readProcess)
  const children = Map.groupBy(processes, ({ parent }) => parent)
  const family = processes.filter(({ id }) => id === process.pid)
  for (const { id } of family) family.push(...(children.get(id) ?? []))
  return family.reduce((sum, { ticks }) => sum + ticks, 0) * tickMs
}

function readProcess(id: string): { id: number; parent: number; ticks: number }[] {
  try {
    const stat = readFileSync(`/proc/${id}/stat`, 'latin1')
    const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    const ticks = fromThird.slice(11, 15).reduce((sum, field) => sum + Number(field), 0)
    return [{ id: Number(id), parent: Number(fromThird[1]), ticks }]
  } catch {
    // The process has ended meanwhile.
    return []
  }
}
