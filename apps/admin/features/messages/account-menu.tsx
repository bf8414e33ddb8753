'use client'
import type { ComponentType } from 'react'
import { LanguageItem } from './language-item.tsx'
import { NotificationsItem } from './notifications/notifications-item.tsx'
import { ProfileItem } from './profile/profile-item.tsx'

/** The chat's items of the account menu, in their order. Each renders a `MenuItem` or nothing. */
const items: Record<string, ComponentType> = {
  profile: ProfileItem,
  notifications: NotificationsItem,
  language: LanguageItem,
}

export const AccountMenuItems = () => Object.entries(items).map(([name, Item]) => <Item key={name} />)
