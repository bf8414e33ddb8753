/** One chunk for the contents of the chat's menus and pickers. Use them through `lazy-popups.tsx`. */
export { AccountMenuItems } from '../account-menu.tsx'
export { ChannelMenuItems } from '../channel-menu.tsx'
export { EmojiPicker } from '../emoji/emoji-picker.tsx'
export { MessageMenuItems } from '../message-menu.tsx'
export { MessageSheet } from '../phone/message-sheet.tsx'
