import type { UpdateCheckView } from '../contract/updates.ts'

interface Checker<Checked> {
  check: { mutate: () => Promise<Checked | null> }
}

/** Asks until the check has come to its end: it reads the whole bundle, and a slow node needs minutes for that. */
export async function checkBundle<Checked = UpdateCheckView>({ check }: Checker<Checked>): Promise<Checked> {
  for (;;) {
    const checked = await check.mutate()
    if (checked !== null) return checked
  }
}
