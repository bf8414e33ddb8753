/** Backups on the appliance's screen: the newest one to a stick, and on a new machine one from a stick. */

import { setTimeout as sleep } from 'node:timers/promises'
import { contentText, unsignedBackupText } from '@holdfast/api/contract/backups'
import { inEnglish } from '@holdfast/api/contract/node-text'
import { recoveryKeyCharacters } from '@holdfast/api/contract/recovery-key-text'
import type { BackupFacts, RestoreProgress } from '@holdfast/api/contract/restore'
import { sizeText } from '@holdfast/api/contract/size-text'
import type { ConsoleAction } from '../../../machine/console/console-screen.ts'
import type { Dialogue } from '../../../machine/console/dialogue.ts'
import { hasDiskKey } from '../../../machine/console/disk-key.ts'
import { LocalNode, LocalNodeError } from '../../../machine/local-node.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import type { StickBackup } from '../../../machine/stick-request.ts'
import type { Stick } from '../../../machine/sticks.ts'
import { runTool } from '../../../machine/tools.ts'
import { MachineSticks } from './machine-sticks.ts'

/** Backups that are offered; the screen has 25 lines. */
const mostShown = 9
const pollMs = 1_000
/** The first call loads what it needs, on a slow machine. */
const patienceMs = 60_000

export function backupMenu(paths: AppliancePaths): ConsoleAction {
  const node = new LocalNode(paths)
  const sticks = new MachineSticks({ paths, node })
  return {
    key: '5',
    title: 'Backups',
    run: async (dialogue) => {
      const choice = await dialogue.ask(
        'Backups: [1] copy the latest to a USB stick   [2] restore from a USB stick\n[3] restore as a drill, beside the live node   Enter: back',
      )
      if (choice === '1') await copy(sticks, dialogue)
      if ((choice === '2' || choice === '3') && (await hasDiskKey(paths, runTool, dialogue)))
        await restore({ sticks, node, isDrill: choice === '3' }, dialogue)
    },
  }
}

async function copy(sticks: MachineSticks, { ask, tell, write }: Dialogue): Promise<void> {
  const found = await sticks.sticks()
  const stick = await choose(found, ask, ({ device, label }) => `${label || 'no label'} (${device})`)
  if (found.length === 0)
    return await tell('No USB stick is plugged in, or it has no FAT or exFAT file system.')
  if (stick === null) return
  write('Copying and verifying the latest backup. This takes a few minutes.')
  const { file, withoutFiles } = await sticks.copyNewest(stick)
  const lack = withoutFiles === null ? '' : ` Attached files were omitted: ${inEnglish(withoutFiles)}`
  await tell(`${file} was copied and verified. You can remove the USB stick.${lack}`)
}

async function restore(
  { sticks, node, isDrill }: { sticks: MachineSticks; node: LocalNode; isDrill: boolean },
  dialogue: Dialogue,
): Promise<void> {
  const { ask, tell, write } = dialogue
  const code = await sticks.code()
  const found = (await sticks.list()).slice(0, mostShown)
  if (found.length === 0) return await tell('There is no backup on any USB stick.')
  const backup = await choose(found, ask, describe)
  if (backup === null) return
  const onStick = await sticks.key()
  const typed = await askKey(
    ask,
    onStick === null
      ? 'Backup key (AGE-SECRET-KEY-1…), or Enter to go back'
      : 'Backup key, or Enter to use the key on the USB stick',
  )
  const key = typed || onStick
  if (!key) return
  let lastShown = -1
  await sticks.take(backup, (share) => {
    const tenth = Math.floor(share * 10)
    if (tenth > lastShown) write(`Copying: ${tenth * 10} %`)
    lastShown = tenth
  })
  const { signed } = (await node.mutate('restore.look', { code }, patienceMs)) as BackupFacts
  const question = `This backup is not signed.\n${unsignedBackupText}\nType yes to restore it, or Enter to go back`
  if (!signed && (await ask(question)) !== 'yes') return
  await node.mutate(
    'restore.begin',
    { code, key, allowUnsigned: !signed, ...(isDrill && { drill: true }) },
    patienceMs,
  )
  for (let lastShown = ''; ; await sleep(pollMs)) {
    const now = await progressOf(node, code)
    if (now === 'set-up') break
    if (now?.step === null && !now.isDone)
      return await tell(
        `The backup was not restored: ${now.failure ?? 'the node restarted during the restore'}`,
      )
    if (now?.step && now.step !== lastShown) write(`Current step: ${now.step}`)
    lastShown = now?.step ?? lastShown
  }
  await tell("The backup was restored. Open the node's address in a browser and sign in.")
}

/** On paper a key may take several lines: asks until it is whole, or until Enter alone. */
async function askKey(ask: Dialogue['ask'], question: string): Promise<string> {
  const lines: string[] = []
  let line = await ask(question, { isSecret: true })
  while (line !== '') {
    lines.push(line)
    const missing = recoveryKeyCharacters - lines.join('').replaceAll(/\s/g, '').length
    if (missing <= 0) break
    line = await ask(`Rest of the key (${missing} more characters), or Enter to finish`, { isSecret: true })
  }
  return lines.join('\n')
}

/** `set-up`: the node is back with what was restored; null: it does not answer while it restarts. */
async function progressOf(node: LocalNode, code: string): Promise<RestoreProgress | 'set-up' | null> {
  try {
    return (await node.mutate('restore.progress', { code }, patienceMs)) as RestoreProgress
  } catch (error) {
    return error instanceof LocalNodeError && error.code === 'already-set-up' ? 'set-up' : null
  }
}

const describe = ({ facility, nodeName, createdAt, bytes, files }: StickBackup) =>
  `${facility}, ${nodeName}, ${new Date(createdAt).toISOString().slice(0, 16).replace('T', ' ')} UTC, ${sizeText(bytes)}, ${contentText(files, sizeText)}`

/** Null: the person went back. */
async function choose<T extends Stick | StickBackup>(
  found: readonly T[],
  ask: Dialogue['ask'],
  text: (each: T) => string,
): Promise<T | null> {
  if (found.length === 0) return null
  const lines = found.map((each, index) => `  [${index + 1}] ${text(each)}`)
  const number = await ask(`${lines.join('\n')}\nNumber, or Enter to go back`)
  return found[Number(number) - 1] ?? null
}
