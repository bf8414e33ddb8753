import { Command } from 'commander'

export const ssoCommand = (): Command => new Command('sso')
