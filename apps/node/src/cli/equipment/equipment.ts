/** `holdfast equipment`: everything about a source. */
import { Command } from 'commander'
import { addCommand } from './add.ts'
import { exampleCommand } from './example.ts'
import { inputsCommand } from './inputs.ts'
import { presetCommand } from './preset.ts'
import { ruleCommand } from './rule.ts'
import { setCommand, settingsCommand, showCommand } from './settings.ts'
import { snmpUserCommand } from './snmp-user.ts'
import { listCommand, revokeCommand, rotateCommand } from './token.ts'
import { wordingCommand } from './wording.ts'

export const equipmentCommand = (): Command =>
  new Command('equipment')
    .addCommand(listCommand())
    .addCommand(showCommand())
    .addCommand(addCommand())
    .addCommand(setCommand())
    .addCommand(snmpUserCommand())
    .addCommand(rotateCommand())
    .addCommand(revokeCommand())
    .addCommand(inputsCommand())
    .addCommand(ruleCommand())
    .addCommand(presetCommand())
    .addCommand(exampleCommand())
    .addCommand(wordingCommand())
    .addCommand(settingsCommand())
