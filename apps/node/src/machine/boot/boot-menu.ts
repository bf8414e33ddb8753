/** Updates the menu in the ESP's `grub.cfg`, which only the installer writes and which both slots share. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { atomicWriteFile } from '../../platform/files.ts'
import type { AppliancePaths } from '../paths.ts'
import type { RunTool } from '../tools.ts'

/** What the installers of earlier releases wrote. */
const bothSlots = `menuentry "Holdfast, slot A" --unrestricted { set slot=A; set part="$disk,gpt3"; start }
menuentry "Holdfast, slot B" --unrestricted { set slot=B; set part="$disk,gpt4"; start }
`

/** The end of appliance/image/grub.cfg. */
const usableSlots = `# A slot that was given up is not offered, because its version may be unable to open the databases.
set default="slot$default"
if [ "$A_OK" = 1 -o "$default" = slot0 ]; then
  menuentry "Holdfast, slot A" --id slot0 --unrestricted { set slot=A; set part="$disk,gpt3"; start }
fi
if [ "$B_OK" = 1 -o "$default" = slot1 ]; then
  menuentry "Holdfast, slot B" --id slot1 --unrestricted { set slot=B; set part="$disk,gpt4"; start }
fi
`

/** Replaces a menu that always offers both slots. It writes at most once, and leaves the rest of the file as it is. */
export async function upgradeBootMenu(paths: AppliancePaths, run: RunTool): Promise<void> {
  const file = join(paths.esp, 'grub/grub.cfg')
  const config = await readFile(file, 'utf8')
  if (!config.endsWith(`\n${bothSlots}`)) return
  // The only mode that the ESP's mount options allow.
  await atomicWriteFile(file, config.slice(0, -bothSlots.length) + usableSlots, 0o700)
  // On FAT, flushing a file and its folder does not make a rename durable.
  await run('sync', ['--file-system', paths.esp])
}
